import { lengthOf } from '../../nodes/broker/state/fifo.ts'
import type { BrokerState } from '../../nodes/broker/state/state.ts'
import type { ClientState } from '../../nodes/pipeline/client/state.ts'
import type { GatewayState } from '../../nodes/pipeline/gateway/state.ts'
import type { Keeper } from '../../nodes/pipeline/keeping/keeper.ts'
import type { WorkerState } from '../../nodes/pipeline/worker/state.ts'
import { counted } from '../../checks/plain.ts'
import { sumOf } from './sum.ts'

/** Describes any node of a pipeline for the terminal viewer. The first line is the most important. */
export function pipelineNodeWords(state: unknown): readonly string[] {
  const node = state as BrokerState | GatewayState | WorkerState | ClientState
  if ('queues' in node) return brokerWords(node)
  if ('served' in node) return gatewayWords(node)
  return 'giving' in node ? workerWords(node) : clientWords(node)
}

function brokerWords({ queues, alarm }: BrokerState): readonly string[] {
  const ready = sumOf(queues.values(), ({ fresh, returned }) => lengthOf(fresh) + lengthOf(returned))
  const unacked = sumOf(queues.values(), (queue) => queue.unacked.size)
  return [`${ready} queued, ${unacked} unacked`, ...(alarm === null ? [] : [`blocked: ${alarm} is full`])]
}

function gatewayWords({ keeper, served }: GatewayState): readonly string[] {
  if (keeper.sessions.size === 0) return ['no open session']
  const complete = [...served.values()].filter(({ parts }) => parts !== null).length
  return [
    `${counted(keeper.sessions.size, 'session')}, ${complete} done`,
    `${counted(rowsIn(keeper), 'result row')} in`,
  ]
}

function workerWords({ store, giving, tally }: WorkerState): readonly string[] {
  const isIdle = [...store.keepers.values()].every(({ sessions }) => sessions.size === 0)
  return [
    isIdle ? 'no open session' : `${counted(sumOf(store.keepers.values(), rowsIn), 'row')} done`,
    `${counted(tally.duplicates, 'duplicate')} dropped`,
    ...(giving.size === 0 ? [] : [`sending ${counted(giving.size, 'result')}`]),
  ]
}

/** The rows that open sessions have brought to a stage. A restart forgets those before the last compaction. */
function rowsIn({ sessions }: Keeper): number {
  return sumOf(sessions.values(), ({ received }) => received?.rows ?? 0)
}

function clientWords({ attempt, results, uploads }: ClientState): readonly string[] {
  const answered = [...results.values()].filter(({ json }) => json !== null).length
  const progress = `${answered} of ${uploads} answered`
  if (attempt === null) return [progress]
  const { isOpen, waiting } = attempt.session
  if (!isOpen) return ['waits for a session', progress]
  return [waiting.size > 0 ? `uploads batch ${attempt.given}` : 'waits for results', progress]
}
