import type { Random } from '../../sim/machine/machine.ts'
import type { PlanSubject } from '../faults/draft.ts'
import { anyOrder } from './any-order.ts'
import { churn } from './churn.ts'
import { crashes } from './crashes.ts'
import { cycles } from './cycles.ts'
import { moments } from './moments.ts'
import { type IngredientName, isLaterStrategy, type LaterStrategy, type StrategyName } from './names.ts'
import { pairs, suitsPairs } from './pairs/pairs.ts'
import { priorities } from './priorities.ts'
import type { Strategy } from './strategy.ts'
import { swarm } from './swarm.ts'
import { uniform } from './uniform.ts'

type Single = IngredientName | Exclude<StrategyName, 'default' | 'mixed' | LaterStrategy>

/** The fault generation strategies, by name. */
const STRATEGIES: { readonly [Name in Single]: Strategy } = {
  uniform,
  swarm,
  moments,
  churn,
  crashes,
  pairs,
  cycles,
  pct: priorities,
  pos: anyOrder,
}

/** `pairs` finds the most bugs per run. The other strategies cover combinations that no pair anticipates. */
const SHARE_OF_PAIRS = 0.75
/** Repeated entries are picked more often. */
const MIX: readonly IngredientName[] = [
  'swarm',
  'moments',
  'churn',
  'churn',
  'churn',
  'churn',
  'churn',
  'crashes',
  'crashes',
  'crashes',
  'pct',
  'pos',
]

/** The strategy of one run. A later pass that has nothing to aim at draws its faults as the default does. */
export function strategyOf(name: StrategyName | IngredientName, random: Random, subject: PlanSubject): Strategy {
  if (name !== 'default' && name !== 'mixed' && !isLaterStrategy(name)) return STRATEGIES[name]
  const other = STRATEGIES[random.pick(MIX)]
  return name !== 'mixed' && random.chance(SHARE_OF_PAIRS) && suitsPairs(subject) ? pairs : other
}
