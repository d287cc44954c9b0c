/** What each system's dashboard shows. Every query has a result in a healthy cluster that is in use. */

export interface Panel {
  readonly title: string
  /** In PromQL. */
  readonly query: string
  /** Names each series. Default: its node. */
  readonly legend?: string
  /** One of Grafana's unit ids. Default: a plain number. */
  readonly unit?: 's' | 'bytes' | 'Bps' | 'ops' | 'percentunit'
}

const NODES_UP: Panel = { title: 'Nodes that answer', query: 'up' }

const PROCESSES: readonly Panel[] = [
  { title: 'Events handled', query: 'rate(petrel_events_total[1m])', unit: 'ops' },
  { title: 'Time spent in disk syncs', query: 'rate(petrel_sync_seconds_sum[1m])', unit: 'percentunit' },
  { title: 'Sent to other nodes', query: 'sum by (instance) (rate(petrel_sent_bytes_total[1m]))', unit: 'Bps' },
  { title: 'CPU', query: 'rate(process_cpu_seconds_total[1m])', unit: 'percentunit' },
  { title: 'Memory', query: 'process_resident_memory_bytes', unit: 'bytes' },
  { title: 'Event loop delay, 99th percentile', query: 'nodejs_eventloop_lag_p99_seconds', unit: 's' },
]

const RAFT: readonly Panel[] = [
  { title: 'Leader', query: 'petrel_raft_is_leader' },
  { title: 'Term', query: 'petrel_raft_term' },
  { title: 'Committed entries not yet applied', query: 'petrel_raft_lag_entries' },
  {
    title: 'Entries that the slowest follower lacks',
    query: 'max(petrel_raft_follower_lag_entries)',
    legend: 'entries',
  },
]

const DHT: readonly Panel[] = [
  { title: 'Members', query: 'petrel_dht_members' },
  { title: 'Reachable members', query: 'petrel_dht_reachable_members' },
  { title: 'Keys to hand over', query: 'petrel_dht_handover_keys' },
]

const DISTRISEARCH: readonly Panel[] = [
  {
    title: 'Searches',
    query: 'sum by (result) (rate(distrisearch_search_duration_seconds_count[1m]))',
    legend: '{{result}}',
    unit: 'ops',
  },
  {
    title: 'Search time, 95th percentile',
    query: 'histogram_quantile(0.95, sum by (le) (rate(distrisearch_search_duration_seconds_bucket[5m])))',
    legend: 'all searches',
    unit: 's',
  },
  { title: 'Uploads', query: 'sum(rate(distrisearch_uploaded_bytes_total[1m]))', legend: 'all nodes', unit: 'Bps' },
  { title: 'Files', query: 'distrisearch_files' },
  { title: 'Size of the files', query: 'distrisearch_file_bytes', unit: 'bytes' },
  { title: 'Files that lack copies', query: 'sum(distrisearch_files_lacking_copies)', legend: 'files' },
  {
    title: 'Availability',
    query: 'max by (member) (distrisearch_member_availability_ratio)',
    legend: '{{member}}',
    unit: 'percentunit',
  },
  { title: 'Refused logins', query: 'sum(rate(distrisearch_refused_logins_total[1m]))', legend: 'logins', unit: 'ops' },
]

const PIPELINE: readonly Panel[] = [
  { title: 'Sessions', query: 'petrel_pipeline_sessions' },
  { title: 'Messages in queues', query: 'petrel_pipeline_queue_messages', legend: '{{queue}}' },
]

const OWN_PANELS: Readonly<Record<string, readonly Panel[]>> = {
  'raft-kv': RAFT,
  'dht-kv': DHT,
  distrisearch: DISTRISEARCH,
  'coffee-shop': PIPELINE,
  'bike-rides': PIPELINE,
}

export function panelsOf(system: string): readonly Panel[] {
  return [NODES_UP, ...OWN_PANELS[system]!, ...PROCESSES]
}
