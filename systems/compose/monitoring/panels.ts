/** What every dashboard shows. Every query has a result in a healthy cluster that is in use. */
import type { Panel } from '../../cluster/system/containers.ts'

const NODES_UP: Panel = { title: 'Nodes that answer', query: 'up' }

const PROCESSES: readonly Panel[] = [
  { title: 'Events handled', query: 'rate(petrel_events_total[1m])', unit: 'ops' },
  { title: 'Time spent in disk syncs', query: 'rate(petrel_sync_seconds_sum[1m])', unit: 'percentunit' },
  { title: 'Sent to other nodes', query: 'sum by (instance) (rate(petrel_sent_bytes_total[1m]))', unit: 'Bps' },
  { title: 'CPU', query: 'rate(process_cpu_seconds_total[1m])', unit: 'percentunit' },
  { title: 'Memory', query: 'process_resident_memory_bytes', unit: 'bytes' },
  { title: 'Event loop delay, 99th percentile', query: 'nodejs_eventloop_lag_p99_seconds', unit: 's' },
]

export function withSharedPanels(own: readonly Panel[]): readonly Panel[] {
  return [NODES_UP, ...own, ...PROCESSES]
}
