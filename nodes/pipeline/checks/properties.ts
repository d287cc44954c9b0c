import { eventually, type EventuallyProperty, type Property, type SometimesProperty } from '../../../checks/property.ts'
import { risingCount } from '../../rising-count.ts'
import { clientState, gatewayState, workerState } from './looking.ts'

/** Despite crashes, every live client gets the results of all its uploads. */
const allAnswered: EventuallyProperty = eventually('all sessions of living clients are answered', (view) => {
  for (const node of view.nodes) {
    const client = clientState(node)
    if (client === undefined) continue
    if (client.attempt !== null) return `${node.id} waits for answers`
    for (const { json, reason } of client.results.values())
      if (json === null) return `${node.id} has no answers: ${reason}`
  }
  return undefined
})

/**
 * Only for real processes, where the run waits for it. In simulation, a slow clock can delay an upload past the end.
 */
export const allSent: EventuallyProperty = eventually('clients have sent all that they were to send', (view) => {
  const late = view.nodes.find((node) => {
    const client = clientState(node)
    return client !== undefined && client.at < client.uploads
  })
  return late && `${late.id} has more to send`
})

/** Every stage frees the state of finished and aborted sessions. */
const nothingLeft: EventuallyProperty = eventually('nothing is kept of sessions that are over', (view) => {
  const served = new Set(view.nodes.flatMap((node) => [...(gatewayState(node)?.keeper.sessions.keys() ?? [])]))
  // Check the gateway too, since stages may keep any session that it has open. Real runs end before sessions expire.
  if (served.size > 0 && view.truth !== undefined && view.nodes.every((node) => !clientState(node)?.attempt))
    return 'the gateway keeps a session that no client is using'
  for (const node of view.nodes)
    for (const { step, sessions } of workerState(node)?.store.keepers.values() ?? [])
      for (const session of sessions.keys())
        if (!served.has(session)) return `stage ${step} has something of a session that is over`
  return undefined
})

/** Coverage properties of the bundled scenarios. A user's workload need not reach them all. */
export const pipelineSightings: readonly SometimesProperty[] = [
  risingCount('a batch that had come before was dropped', (node) => workerState(node)?.tally.duplicates ?? 0),
  risingCount('a batch was delivered to a worker again', (node) => workerState(node)?.tally.redelivered ?? 0),
  risingCount('a batch came after its session was over', (node) => workerState(node)?.tally.late ?? 0),
  risingCount('a worker went on with a session after a crash', (node) => workerState(node)?.tally.recovered ?? 0),
  risingCount('the gateway went on with a session after a crash', (node) => gatewayState(node)?.tally.recovered ?? 0),
  risingCount('a client went on with a session after a crash', (node) => clientState(node)?.recovered ?? 0),
  risingCount('a client had to wait for a place', (node) => gatewayState(node)?.tally.refused ?? 0),
  risingCount('the session of a client that had left was ended', (node) => gatewayState(node)?.tally.aborted ?? 0),
]

/** A coverage property for scenarios in which the gateway loses its disk. */
export const gatewayLost: SometimesProperty = risingCount(
  'a stage forgot what a gateway had left that lost its disk',
  (node) => workerState(node)?.tally.forgotten ?? 0,
)

export const brokerLost: SometimesProperty = risingCount('the gateway detected that the broker lost data', (node) => {
  const probes = gatewayState(node)?.probes
  return probes === undefined ? 0 : probes.brokerLosses + probes.stalledSessions
})

/** Properties that apply to every pipeline. Each scenario checks its own results separately. */
export const pipelineProperties: readonly Property[] = [allAnswered, nothingLeft]
