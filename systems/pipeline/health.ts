import type { GatewayState } from '../../nodes/pipeline/gateway/state.ts'
import type { WorkerState } from '../../nodes/pipeline/worker/state.ts'
import type { PeerService } from '../../runtime/host/services.ts'

/** Adds the broker connection to a node's `/healthz`, and the gateway's sessions and queues to its `/metrics`. */
export function pipelineHealth(stateOf: () => GatewayState | WorkerState | undefined): Omit<PeerService, 'stop'> {
  return {
    start: async () => undefined,
    receive: () => undefined,
    problem: () => {
      const broker = stateOf()?.broker
      if (broker?.status !== 'open') return 'not connected to the broker'
      return broker.outbox.isBlocked ? 'the broker is blocking publishers' : undefined
    },
    addMetrics: async (registry) => {
      const { Gauge } = await import('prom-client')
      const state = stateOf()
      if (state === undefined || !('probes' in state)) return
      registry.registerMetric(
        new Gauge({
          name: 'petrel_pipeline_sessions',
          help: 'Active sessions',
          registers: [],
          collect() {
            this.set(state.keeper.sessions.size)
          },
        }),
      )
      registry.registerMetric(
        new Gauge({
          name: 'petrel_pipeline_queue_messages',
          help: 'Messages waiting for a consumer',
          labelNames: ['queue'],
          registers: [],
          collect() {
            for (const { queue, messages } of state.probes.queues) this.set({ queue }, messages)
          },
        }),
      )
    },
  }
}
