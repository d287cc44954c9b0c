import type { AdjustablePlan, PlannedOperation, Scenario } from '../explore/scenario/scenario.ts'
import { SEARCH_PARAMETERS } from '../nodes/deployments/distrisearch.ts'
import { accountBugs } from '../nodes/distrisearch/bugs/accounts.ts'
import { nameOf, type SearchInput } from '../nodes/distrisearch/client/operations.ts'
import { ACCESS_NODE, isOfSystem } from '../nodes/distrisearch/files/version.ts'
import { type OutageInput, servedInOutage } from '../nodes/distrisearch/properties/served-in-outage.ts'
import { describeBugs } from '../nodes/planted-bug.ts'
import type { Fault } from '../sim/faults/faults.ts'
import type { Random } from '../sim/machine/machine.ts'
import { independentStream } from '../sim/random/random.ts'
import { deployedTopology, distriSearchDeployed } from './distrisearch-deployed.ts'

/** The smallest ring that tolerates two failures. */
const NODES = 5
/** By then every node has joined, and the ring has settled. */
const OUTAGE_AT_MS = 5_000
/** Uploads stop this long before the outage, so that each has reached all its replicas. */
const QUIET_MS = 1_000
/** Longer than a client keeps trying, so that an operation cannot simply outlast the outage. */
const MIN_OUTAGE_MS = 4_000
const RECORD_SHARE = 0.5

/** Turns some operations on files into operations on access records, such as accounts and revoked tokens. */
function withRecords(input: SearchInput, random: Random): SearchInput {
  if (!('file' in input)) return input
  if (!random.chance(RECORD_SHARE)) return input
  const file = `${ACCESS_NODE}/${input.file}`
  // A real node numbers its writes of records too, so that it can repeat them.
  return input.action === 'download' ? { ...input, file } : { ...input, file, isNumbered: true }
}

/** Replaces the faults and the changes of membership with one outage of two nodes. */
function withTwoDown(plan: AdjustablePlan, random: Random): AdjustablePlan {
  const { settings, calmAtMs, operations = [] } = plan
  const restartAfterMs = calmAtMs - OUTAGE_AT_MS
  // A kind that the plan lacks may have been excluded with --nemesis.
  const mayKill = plan.faults.some(({ kind }) => kind === 'kill')
  if (!mayKill || settings.nodes < NODES || restartAfterMs < MIN_OUTAGE_MS) return plan
  const servers = Array.from({ length: settings.nodes }, (_, index) => `n${index + 1}`)
  const first = random.pick(servers)
  const pair = [first, random.pick(servers.filter((other) => other !== first))]
  const faults = pair.map((node, index): Fault => ({
    id: index + 1,
    kind: 'kill',
    node,
    atMs: OUTAGE_AT_MS,
    restartAfterMs,
  }))
  const adjust = (operation: PlannedOperation): PlannedOperation => ({
    ...operation,
    input: inputAround(operation.input as SearchInput, operation.atMs, calmAtMs),
  })
  return { ...plan, faults, operations: operations.map(adjust) }
}

/** A new chunk needs two of its three replicas, so around the outage files are only read and deleted. */
function withoutChunks(input: SearchInput): SearchInput {
  if (!('isNumbered' in input) || isOfSystem(nameOf(input.file))) return input
  // A real node numbers its deletions, so that it can repeat them.
  return input.action === 'delete' ? { ...input, isNumbered: true } : { action: 'download', file: input.file }
}

function inputAround(input: SearchInput, atMs: number, outageEndMs: number): OutageInput {
  if ('node' in input) return { action: 'search', isThorough: true }
  if (atMs < OUTAGE_AT_MS - QUIET_MS) return input
  const adjusted = withoutChunks(input)
  return atMs > OUTAGE_AT_MS && atMs < outageEndMs ? { ...adjusted, isInOutage: true } : adjusted
}

/** A cluster with the default settings, whose clients also read and change access records. */
export const distriSearchAccounts: Scenario = {
  ...distriSearchDeployed,
  name: 'distrisearch-accounts',
  about: 'Accounts stay correct while nodes come and go, and users are served while two of five nodes are down',
  defaults: { nodes: NODES, clients: 3, operations: 150, durationMs: 26_000 },
  bugs: describeBugs(accountBugs),
  workload: (client, count, random, settings, choose) =>
    distriSearchDeployed
      .workload(client, count, random, settings, choose)
      .map(({ atMs, input }) => ({ atMs, input: withRecords(input as SearchInput, random) })),
  adjustPlan: (plan, seed) => {
    const random = independentStream(seed, 'accounts')
    return random.chance(0.5) ? withTwoDown(plan, random) : distriSearchDeployed.adjustPlan!(plan, seed)
  },
  topology: (input) => deployedTopology(input, [SEARCH_PARAMETERS.REPLICAS]),
  properties: (settings) => [...distriSearchDeployed.properties(settings), servedInOutage],
}
