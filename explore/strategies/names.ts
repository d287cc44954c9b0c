/** What `--strategy` takes; `default` and `mixed` draw one of the others for each run. */
export const STRATEGY_NAMES = [
  'default',
  'uniform',
  'swarm',
  'moments',
  'churn',
  'crashes',
  'pairs',
  'mixed',
  'cycles',
  'pct',
  'pos',
  'guided',
  'messages',
  'aftermath',
  'failovers',
  'long',
] as const

export type StrategyName = (typeof STRATEGY_NAMES)[number]

/** The strategies of a sweep's later passes, in order. They need the simulator. */
export const LATER_STRATEGIES = ['messages', 'aftermath', 'failovers', 'long'] as const

export type LaterStrategy = (typeof LATER_STRATEGIES)[number]

export function isLaterStrategy(name: StrategyName | undefined): name is LaterStrategy {
  return LATER_STRATEGIES.some((later) => later === name)
}
