/** The settings of the long runs, and what they measure. */
export interface BoundedOptions {
  /** The length of a long run. Default: three days. */
  readonly durationMs?: number
  /** The number of operations in a long run. Default: 25 times the scenario's. */
  readonly operations?: number
  /** The `timeoutFactor` that the scenario gets. Default: the one with which 25 usual runs last `durationMs`. */
  readonly timeoutFactor?: number
  /** A long run that would need more events is UNKNOWN. Default: 2,000,000. */
  readonly maxEvents?: number
  /** The roles to measure. Default: all but clients and the fakes of outside services. */
  readonly roles?: readonly string[]
  /** The parts that are meant to grow, named as in a report: `state.audit`, `file audit.log` or `messages Sync`. */
  readonly ignore?: readonly string[]
}

/** The property that nothing keeps growing. Only long runs check it. */
export interface BoundedProperty extends BoundedOptions {
  readonly kind: 'bounded'
  readonly name: 'bounded'
}
