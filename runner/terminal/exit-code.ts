/** The exit codes of the `petrel` command. */
export const ExitCode = {
  pass: 0,
  violated: 1,
  /** Inconclusive, for example because a budget ran out. */
  unknown: 2,
  /** A run was not deterministic, or a replay differed from its recording. */
  diverged: 3,
  usage: 64,
  /** A required resource is unavailable, such as a service, a port or disk space. */
  unavailable: 69,
  internal: 70,
  interrupted: 130,
} as const

const WORST_FIRST: readonly number[] = [ExitCode.interrupted, ExitCode.diverged, ExitCode.violated, ExitCode.unknown]

/** Combines exit codes. Those that invalidate other results take precedence. */
export function worstExitCode(codes: readonly number[]): number {
  return WORST_FIRST.find((code) => codes.includes(code)) ?? ExitCode.pass
}
