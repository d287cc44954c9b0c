/** What `--strategy` takes. */
export const STRATEGY_NAMES = [
  'default',
  'uniform',
  'mixed',
  'cycles',
  'messages',
  'rare-steps',
  'aftermath',
  'failovers',
  'long',
] as const

export type StrategyName = (typeof STRATEGY_NAMES)[number]

/** `default` and `mixed` draw one of these for each run. Users cannot name them. */
export const INGREDIENT_NAMES = ['pairs', 'swarm', 'moments', 'churn', 'crashes', 'pct', 'pos'] as const

export type IngredientName = (typeof INGREDIENT_NAMES)[number]

/** The strategies of a sweep's later passes, in order. They need the simulator. */
export const LATER_STRATEGIES = ['messages', 'rare-steps', 'aftermath', 'failovers', 'long'] as const

export type LaterStrategy = (typeof LATER_STRATEGIES)[number]

export function isLaterStrategy(name: StrategyName | IngredientName | undefined): name is LaterStrategy {
  return LATER_STRATEGIES.some((later) => later === name)
}
