/** What one client has asked of each address, so that each of its polls and connections can be judged by itself. */
import type { Millis } from '../../sim/machine/machine.ts'
import { httpStep } from '../../sim/protocols/http-steps.ts'
import { withoutIds } from '../../sim/protocols/steps.ts'

/** A client's use of one address. */
export class Address {
  /** For example `GET /items/:id of api`. */
  readonly name: string
  /** The route that an exact address belongs to. A route has none. */
  readonly route: Address | undefined
  /** Whether an action had just begun when the client first used it. */
  readonly isOpenedByAction: boolean
  /** When each request or connection began. */
  readonly attemptsMs: Millis[] = []
  /** When each successful request began. */
  readonly successesMs: Millis[] = []
  /** When each request began that no action had prompted. */
  readonly pollsMs: Millis[] = []
  /** The longest time from an attempt to the poll after it. */
  periodMs: Millis = 0
  hasFailed = false
  /** When a standing connection last ended, and whether the client had closed it. */
  ended: { readonly atMs: Millis; readonly isByClient: boolean } | undefined

  constructor(name: string, route: Address | undefined, isOpenedByAction: boolean) {
    this.name = name
    this.route = route
    this.isOpenedByAction = isOpenedByAction
  }
}

/** The start of a request, or of a connection with another protocol than HTTP. */
export interface Attempt {
  readonly atMs: Millis
  readonly isPrompted: boolean
}

export interface Server {
  readonly id: string
  readonly role: string
}

export class AddressLog {
  /** Addresses by role and path, without ids. They stay the same if a client moves to another node or session. */
  readonly routes = new Map<string, Address>()
  /** Addresses by node, path and query. They tell apart two polls of one route. */
  readonly exact = new Map<string, Address>()
  readonly sinceMs: Millis

  constructor(sinceMs: Millis) {
    this.sinceMs = sinceMs
  }

  /** `target` is the path with its query. Returns the exact address. */
  requested(method: string, target: string, server: Server, attempt: Attempt): Address {
    const route = this.use(this.routes, `${httpStep(method, target).key} of ${server.role}`, undefined, attempt)
    // A value with digits is usually a cursor or a time, which changes with each poll.
    const stable = target.replace(/(?<==)[^&]+/g, (value) => withoutIds(value, ':id'))
    return this.use(this.exact, `${method} ${stable} of ${server.id}`, route, attempt)
  }

  connected(port: number, server: Server, attempt: Attempt): Address {
    return this.use(this.routes, `port ${port} of ${server.role}`, undefined, attempt)
  }

  private use(known: Map<string, Address>, name: string, route: Address | undefined, attempt: Attempt): Address {
    const { atMs, isPrompted } = attempt
    const address = known.get(name) ?? new Address(name, route, isPrompted)
    known.set(name, address)
    if (!isPrompted) {
      address.periodMs = Math.max(address.periodMs, atMs - (address.attemptsMs.at(-1) ?? this.sinceMs))
      address.pollsMs.push(atMs)
    }
    address.attemptsMs.push(atMs)
    return address
  }
}

/** `timesMs` is nearly in order, and may be long. */
export function countAfter(timesMs: readonly Millis[], sinceMs: Millis): number {
  let count = 0
  while (count < timesMs.length && timesMs.at(-1 - count)! > sinceMs) count++
  return count
}
