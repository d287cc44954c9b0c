import type { Counter, Histogram, Registry } from 'prom-client'
import type { Millis } from '../../sim/machine/machine.ts'
import type { PeerService } from '../../runtime/host/services.ts'
import type { NodeRole } from '../cluster/system/options.ts'
import type { Desk } from './files/desk.ts'
import { addRingGauges } from './ring-gauges.ts'

const SEARCH_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]

/** `partial`: some part of the ring did not answer. */
export type SearchResult = 'whole' | 'partial' | 'failed'

/** The name and help text of each counter. */
const COUNTED = {
  uploads: ['distrisearch_uploads_total', 'Files that clients have uploaded'],
  uploadedBytes: ['distrisearch_uploaded_bytes_total', 'Bytes of the files that clients have uploaded'],
  downloads: ['distrisearch_downloads_total', 'Downloads by clients, whole or in part'],
  refusedLogins: ['distrisearch_refused_logins_total', 'Logins rejected for a wrong password or by the rate limit'],
  limitedRequests: ['distrisearch_limited_requests_total', 'Requests rejected by the rate limit'],
} as const

type Counted = keyof typeof COUNTED

/** DistriSearch's Prometheus metrics. Nothing is counted until `addMetrics` is called. */
export class SearchMetrics implements PeerService {
  private readonly desk: Desk
  private readonly role: NodeRole
  private searches: Histogram | undefined
  private readonly counters = new Map<Counted, Counter>()

  constructor(desk: Desk, role: NodeRole) {
    this.desk = desk
    this.role = role
  }

  searched(result: SearchResult, durationMs: Millis): void {
    this.searches?.observe({ result }, durationMs / 1_000)
  }

  count(what: Counted, amount = 1): void {
    this.counters.get(what)?.inc(amount)
  }

  async addMetrics(registry: Registry): Promise<void> {
    const prometheus = await import('prom-client')
    const registers = [registry]
    if (this.role !== 'worker') {
      this.searches = new prometheus.Histogram({
        name: 'distrisearch_search_duration_seconds',
        help: 'Search duration, by completeness of the result',
        labelNames: ['result'],
        buckets: SEARCH_SECONDS,
        registers,
      })
      for (const result of ['whole', 'partial', 'failed']) this.searches.zero({ result })
      for (const [what, [name, help]] of Object.entries(COUNTED)) {
        this.counters.set(what as Counted, new prometheus.Counter({ name, help, registers }))
      }
    }
    // A gateway stores nothing, so these gauges would describe other nodes.
    if (this.role !== 'gateway') await addRingGauges(registry, this.desk)
  }

  start(): Promise<void> {
    return Promise.resolve()
  }

  receive(): void {}

  stop(): Promise<void> {
    return Promise.resolve()
  }
}
