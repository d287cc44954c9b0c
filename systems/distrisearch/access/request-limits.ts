import type { IncomingMessage } from 'node:http'
import { RateLimiter } from '../auth/rate-limiter.ts'
import type { RateLimit } from '../auth/token-bucket.ts'
import type { Claims } from '../auth/tokens.ts'
import type { AnyRoute } from '../../../runtime/http/routes.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { AnnouncedDownloads } from './announced-downloads.ts'
import { networkOf } from './network-of.ts'
import { OPERATOR } from './operator.ts'
import type { Records } from './records.ts'
import { SharedBuckets } from './shared-buckets.ts'

const FOR_GUESTS = { aMinute: 100 }
const FOR_USERS = { aMinute: 200 }

/** Routes that are cheap, or that continue an upload which was already counted. */
const UNCOUNTED: ReadonlySet<string> = new Set([
  'GET /api/uploads/:upload',
  'PUT /api/uploads/:upload',
  'GET /health/live',
  'GET /health/ready',
])

const DOWNLOAD_PATH = '/api/files/:id/download'

/** Limits the request rate per user, and per address for guests. */
export class RequestLimits {
  private readonly ofGuests: DistributedLimit
  private readonly ofUsers: DistributedLimit
  private readonly announced = new AnnouncedDownloads()

  constructor(records: Records) {
    this.ofGuests = new DistributedLimit(new SharedBuckets(records, 'requests/guests', FOR_GUESTS), FOR_GUESTS)
    this.ofUsers = new DistributedLimit(new SharedBuckets(records, 'requests/users', FOR_USERS), FOR_USERS)
  }

  /** Returns how long the caller must wait, or 0 if the request is allowed. Operators are never limited. */
  take(claims: Claims | undefined, request: IncomingMessage, { method, path }: AnyRoute): Millis {
    if (UNCOUNTED.has(`${method} ${path}`) || claims?.sub === OPERATOR.sub) return 0
    // Clients use this route to find a responsive node.
    if (claims === undefined && path === '/api/auth/session') return 0
    const limit = claims === undefined ? this.ofGuests : this.ofUsers
    const caller = claims?.sub ?? networkOf(request.socket.remoteAddress ?? '')
    if (path !== DOWNLOAD_PATH) return limit.take(caller)
    const download = JSON.stringify([claims === undefined, caller, request.url])
    if (request.method === 'GET' && this.announced.take(download)) return 0
    const waitMs = limit.take(caller)
    if (request.method === 'HEAD' && waitMs === 0) this.announced.add(download)
    return waitMs
  }
}

/** How many requests a node counts locally before adding them to the shared bucket. */
const REPORT_BATCH = 20
const MINUTE_MS = 60_000

interface Usage {
  untold: number
  /** When the shared bucket allows the next request. */
  waitsUntilMs: Millis
  lastMs: Millis
}

/**
 * An approximate cluster-wide rate limit. A ring write per request would cost more than most requests do, so each node
 * counts locally and reports in batches, in the background.
 */
export class DistributedLimit {
  private readonly shared: Pick<SharedBuckets, 'spend'>
  private readonly limit: RateLimit
  private readonly now: () => Millis
  private readonly local: RateLimiter
  private readonly usageByName = new Map<string, Usage>()

  constructor(shared: Pick<SharedBuckets, 'spend'>, limit: RateLimit, now: () => Millis = () => performance.now()) {
    this.shared = shared
    this.limit = limit
    this.now = now
    this.local = new RateLimiter(now)
  }

  take(name: string): Millis {
    const nowMs = this.now()
    const usage = this.usageByName.get(name) ?? { untold: 0, waitsUntilMs: 0, lastMs: nowMs }
    if (usage.waitsUntilMs > nowMs) return Math.ceil(usage.waitsUntilMs - nowMs)
    const waitMs = this.local.take(name, this.limit)
    if (waitMs > 0) return waitMs
    usage.untold++
    usage.lastMs = nowMs
    // Reinsert to keep the map ordered by last use.
    this.usageByName.delete(name)
    this.usageByName.set(name, usage)
    if (usage.untold >= REPORT_BATCH) void this.report(name, usage)
    this.forgetBefore(nowMs - MINUTE_MS)
    return 0
  }

  private async report(name: string, usage: Usage): Promise<void> {
    const { untold } = usage
    usage.untold = 0
    try {
      usage.waitsUntilMs = (await this.shared.spend(name, untold)) + this.now()
    } catch {
      // Without a quorum, only the local limit applies. The next request reports these again, up to a minute's worth.
      usage.untold = Math.min(usage.untold + untold, this.limit.aMinute)
    }
  }

  private forgetBefore(atMs: Millis): void {
    for (const [name, { lastMs }] of this.usageByName) {
      if (lastMs > atMs) return
      this.usageByName.delete(name)
    }
  }
}
