import type { Panel } from '../cluster/system/containers.ts'

/** The dashboard of the metrics in `metrics.ts`. */
export const SEARCH_PANELS: readonly Panel[] = [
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
