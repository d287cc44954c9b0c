import type { Build } from './petrel.ts'

/** A search that stops at a violation has no state count, because that depends on the order of its steps. */
export interface ModelCheck {
  readonly verdict: string
  readonly depth: number
  readonly states?: number
  readonly property?: string
}

const ELECTION = 'raft-kv --clients 1 --operations 0 --timeouts 1 --timers election'
const ONE_OPERATION = '--nodes 3 --clients 1 --operations 1 --timeouts 1'

/** Each check names its size and bounds, so that it does not depend on their defaults. */
export const MODEL_CHECKS: readonly string[] = [
  `${ELECTION} --nodes 2 --depth 20`,
  `${ELECTION} --nodes 3 --depth 7`,
  `${ELECTION} --nodes 3 --depth 7 --symmetry`,
  `${ELECTION} --nodes 3 --depth 7 --partial-order`,
  `${ELECTION} --nodes 2 --depth 8 --network ordered --drops 1 --duplicates 1`,
  `${ELECTION} --nodes 2 --depth 8 --network duplicating --kills 1`,
  `${ELECTION} --nodes 2 --depth 8 --power-losses 1 --syncs pending`,
  `${ELECTION} --nodes 3 --depth 10 --power-losses 1 --bug R01`,
  `${ELECTION} --nodes 2 --depth 10 --bug R14`,
  `raft-kv ${ONE_OPERATION} --depth 6`,
  `dht-kv ${ONE_OPERATION} --depth 3`,
  `chord ${ONE_OPERATION} --depth 4`,
  `monitor ${ONE_OPERATION} --depth 4`,
  `mutual-exclusion ${ONE_OPERATION} --depth 6`,
  `two-phase-commit ${ONE_OPERATION} --depth 8 --kills 1`,
  `replicated-data ${ONE_OPERATION} --depth 5`,
]

export async function runModelCheck(build: Build, folder: string, args: string): Promise<ModelCheck> {
  const { stdout, stderr } = await build.call(folder, ['run', ...args.split(' '), '--exhaustive', '--json'])
  const { verdict, depth, states, violation } = JSON.parse(stdout || stderr)
  return violation === undefined ? { verdict, depth, states } : { verdict, depth, property: violation.property }
}
