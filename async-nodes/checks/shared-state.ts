/** Finds the variables that outlive a node's process or that several nodes use, which no real nodes can have. */
import type { Doubt } from '../../checks/remarks.ts'
import { ISOLATION_ADVICE } from '../../explore/scenario/async-nodes.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { ResolvedRole } from '../definition.ts'
import { ClosureReader } from '../isolation/closures.ts'
import { listChanges, type OuterState, readOuterState } from '../isolation/outer-state.ts'
import type { PlannedAction } from '../layout.ts'
import { usePage } from '../role-check.ts'
import type { RunInput } from '../run/nodes.ts'
import { QuietRun } from './quiet-run.ts'

const REMEDY = `${ISOLATION_ADVICE} If the test keeps it outside the nodes on purpose, list it in the scenario's "shared".`
/** Above the number of actions of any run. */
const IDS_PER_CHECK = 1_000_000

/** A variable may still have the values of an earlier scenario, so each check in this thread draws other ones. */
let checks = 0

/**
 * Makes one more run without faults, and compares what each role can reach before and after its actions. Call it after
 * the baseline, in which the modules have made the caches that they make only once.
 */
export function findSharedState(input: RunInput, restarting: readonly string[], readyMs: Millis): readonly Doubt[] {
  const { roles, shared = [] } = input.definition
  using reader = new ClosureReader()
  const readAll = (): readonly OuterState[] => roles.map((role) => readOuterState(reader, listCode(role), shared))
  const atFirst = readAll()
  if (!atFirst.some(hasData)) return []
  const run = new QuietRun(withOtherValues(input), { seed: 1 })
  // A start may clear what the actions then fill again.
  const [atStart, atEnd] = run.use(() =>
    [readyMs, input.settings.durationMs].map((untilMs) => (run.runTo(untilMs), readAll())),
  )
  const changesByRole = roles.map(
    (_, index) =>
      new Map([...listChanges(atFirst[index]!, atStart![index]!), ...listChanges(atStart![index]!, atEnd![index]!)]),
  )
  return roles.flatMap((role, index) =>
    [...changesByRole[index]!].flatMap(([object, variable]) => {
      const users = roles.filter((_, other) => changesByRole[other]!.has(object))
      const harm = describeHarm(role, users, restarting)
      if (harm === undefined) return []
      return { problem: `${role.name} uses the variable "${variable}", which changes and ${harm}.`, remedy: REMEDY }
    }),
  )
}

function describeHarm(
  role: ResolvedRole,
  users: readonly ResolvedRole[],
  restarting: readonly string[],
): string | undefined {
  if (restarting.includes(role.name)) return 'is outside its process, so that it survives a simulated crash or reload'
  return users.length > 1 || (role.count ?? 1) > 1 ? 'is shared with another node' : undefined
}

function listCode({ start, actions = {} }: ResolvedRole): readonly object[] {
  return [start, ...Object.values(actions)].filter((code) => typeof code === 'function' && code !== usePage) as object[]
}

function hasData(state: OuterState): boolean {
  return [...state.values()].some(({ members }) => members.some(([, value]) => typeof value !== 'function'))
}

function withOtherValues(input: RunInput): RunInput {
  const offset = ++checks * IDS_PER_CHECK
  const operations = input.operations.map((operation) => {
    const action = operation.input as PlannedAction
    return { ...operation, id: operation.id + offset, input: { ...action, seed: action.seed + 1 } }
  })
  return { ...input, operations }
}
