/** Fills in the requests of a journey, as they were recorded or for another user or row. It sends nothing itself. */
import { type JourneyRequest, type Message, succeeded } from '../format/journey.ts'
import { type Leaf, leavesOf, mapLeaves, mapMessage } from '../format/leaves.ts'
import { filling, referencesOf, referenceText, type Resolver, SECRET } from '../format/references.ts'
import type { Swap } from '../rivals/instances.ts'
import {
  changesToTry,
  credentialsOf,
  exchangedValues,
  isCredential,
  namesIn,
  type Replacements,
  unusedLike,
  withCredentials,
  withFieldsExchanged,
  withOtherIdempotencyKey,
  withReplacements,
} from '../rivals/values.ts'
import { aimAt } from './aim.ts'
import type { Catalogue, PlannedRequest, Variation } from './catalogue.ts'
import { TIME_CLAIMS, Unresolved } from './secrets.ts'

/** The values of the responses that a journey has received, by the index of their request. */
type Responses = ReadonlyMap<number, ReadonlyMap<string, Leaf>>

/** What the references and the values of a journey stand for. */
interface Bindings {
  readonly responses: Responses
  readonly replacements: Replacements
}

/** Sends the copy of the request with this index. */
export type SendCopy = (
  message: Message,
  index: number,
) => Promise<{
  readonly isOk: boolean
  readonly redirect?: string | undefined
  readonly values: ReadonlyMap<string, Leaf>
}>

type SecretOf = (journey: string, name: string, resolve: Resolver) => Leaf

export class RequestBuilder {
  readonly responses = new Map<number, ReadonlyMap<string, Leaf>>()
  /** What the repeated requests have made. */
  private copies: Bindings = { responses: new Map(), replacements: new Map() }
  private readonly catalogue: Catalogue
  private readonly name: string
  private readonly secretOf: SecretOf

  constructor(catalogue: Catalogue, journey: string, secretOf: SecretOf) {
    this.catalogue = catalogue
    this.name = journey
    this.secretOf = secretOf
  }

  /** Throws `Unresolved`. */
  messageOf(planned: PlannedRequest): Message {
    const { variation } = planned
    const recorded = this.filled(planned, { responses: this.responses, replacements: new Map() })
    if (variation === undefined) return recorded
    const varied = this.varied(planned, variation, recorded)
    return JSON.stringify(varied) === JSON.stringify(recorded) ? recorded : withOtherIdempotencyKey(varied)
  }

  private varied(planned: PlannedRequest, variation: Variation, recorded: Message): Message {
    if (variation.kind === 'reversed') return withFieldsExchanged(recorded, variation.fields)
    if (variation.kind !== 'swapped users') return this.filled(planned, this.copies)
    const swapped = this.filled(planned, this.swapped(planned.index, variation))
    if (variation.sender === undefined) return swapped
    const sender = { method: recorded.method, path: '/', ...credentialsOf(this.requestAt(variation.sender)) }
    return withCredentials(swapped, mapMessage(sender, filling(this.resolverFor(this.name))))
  }

  private filled(planned: PlannedRequest, { responses, replacements }: Bindings): Message {
    const request = withReplacements(this.catalogue.entry(planned).request, replacements)
    if (planned.anchor === undefined) return mapMessage(request, filling(this.resolverFor(planned.journey, responses)))
    const anchor = withReplacements(this.requestAt(planned.anchor), replacements)
    const filledAnchor = mapMessage(anchor, filling(this.resolverFor(this.name, responses)))
    return aimAt(request, filledAnchor, anchor, filling(this.resolverFor(planned.journey, responses, true)))
  }

  private swapped(index: number, { pairs, sender }: Swap): Bindings {
    const responseTo = (one: number): ReadonlyMap<string, Leaf> => this.responses.get(one) ?? new Map()
    const exchanged = pairs.flatMap(([a, b]) => [[a, responseTo(b)] as const, [b, responseTo(a)] as const])
    const replacements = [
      ...pairs.flatMap(([a, b]) => [...exchangedValues(responseTo(a), responseTo(b))]),
      ...(sender === undefined ? [] : exchangedValues(this.identityOf(index), this.identityOf(sender))),
    ]
    return { responses: new Map([...this.responses, ...exchanged]), replacements: new Map(replacements) }
  }

  /** What the credentials of a request and the claims of its tokens say about its sender. */
  private identityOf(index: number): Map<string, Leaf> {
    const request = this.requestAt(index)
    const { secrets = {} } = this.catalogue.journey(this.name)
    const claims = referencesOf(request).flatMap(
      ({ source, path }) => (source === SECRET && secrets[path]?.jwt?.claims) || [],
    )
    const leaves = leavesOf((map) => mapLeaves({ claims, ...credentialsOf(request) }, 'json', map))
    const timeless = leaves.filter(([, { name }]) => !TIME_CLAIMS.has(name))
    return new Map(timeless.map(([value, { keys }]) => [keys.join('.'), value]))
  }

  private requestAt(index: number): JourneyRequest {
    return this.catalogue.entry({ journey: this.name, index }).request
  }

  /** Sends requests a second time, each with the responses of the copies before it. One that stays refused is left out. */
  async repeatAll(indexes: readonly number[], send: SendCopy): Promise<void> {
    this.copies = { responses: this.responses, replacements: new Map() }
    for (const index of indexes) {
      try {
        await this.repeat(index, send)
      } catch (error) {
        if (!(error instanceof Unresolved)) throw error
      }
    }
  }

  private async repeat(index: number, send: SendCopy): Promise<void> {
    const entries = this.catalogue.entriesOf(this.name)
    const { request, route } = entries[index]!
    const namesOf = (some: typeof entries): Set<string> => new Set(some.flatMap((one) => namesIn(one.request)))
    const earlier = namesOf(entries.slice(0, index).filter((one) => succeeded(one.request)))
    const later = namesOf(entries.slice(index + 1).filter((one) => one.route !== route))
    const taken = namesOf(entries)
    const fresh = namesIn(request, (place) => !isCredential(place)).filter((name) => !earlier.has(name))
    const { responses, replacements: before } = this.copies
    for (const changed of changesToTry(fresh, later)) {
      const replacements = new Map([...before, ...changed.map((name) => [name, unusedLike(name, taken)] as const)])
      const answer = await send(
        withOtherIdempotencyKey(this.filled(entries[index]!, { responses, replacements })),
        index,
      )
      if (!answer.isOk || answer.redirect !== (request.redirect ?? answer.redirect)) continue
      this.copies = { responses: new Map(responses).set(index, answer.values), replacements }
      return
    }
  }

  /** `isBorrowed`: the request was recorded elsewhere, so `orders7` may stand for the latest `orders` of this journey. */
  resolverFor(journey: string, responses: Responses = this.responses, isBorrowed = false): Resolver {
    const baseOf = (name: string): string => name.replace(/\d+$/, '')
    const resolve: Resolver = (reference) => {
      const { source, path } = reference
      if (source === SECRET) return this.secretOf(journey, path, resolve)
      const index = [...responses.keys()].reverse().find((one) => {
        const { as } = this.requestAt(one)
        return as !== undefined && (isBorrowed ? baseOf(as) === baseOf(source) : as === source)
      })
      const value = index === undefined ? undefined : responses.get(index)!.get(path)
      if (value === undefined) throw new Unresolved({ kind: 'missing value', reference: referenceText(reference) })
      return value
    }
    return resolve
  }
}
