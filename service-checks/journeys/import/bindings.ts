/** Decides which values of a request came from earlier responses. */
import { succeeded } from '../format/journey.ts'
import { type Leaf, leavesOf, mapMessage, percentDecoded, type Place } from '../format/leaves.ts'
import { MAIL_PATH } from '../format/mail-values.ts'
import { isDeclaredRead, PARAMETER } from '../format/routes.ts'
import type { Draft } from './exchange.ts'
import { cellsOf, type TableRow } from './rows.ts'

/** A value of an earlier response. */
export interface Source {
  readonly index: number
  readonly path: string
  readonly value: Leaf
  /** What it belongs to, such as `orders` for the `id` in a response of `POST /orders`. */
  readonly owner: string
  readonly isFromWrite: boolean
}

const ID_NAME = /(?:^|[._-])(?:[iI]ds?|IDs?|uuid|pk)(?:\.\d+)?$|[a-z](?:Ids?|IDs?)(?:\.\d+)?$|^body$/
const VERSION_NAME = /(?:version|revision|etag|if-match|^__v)$/i
/** The fields whose values appear in paths although they are words. */
const HANDLE_NAME = /(?:slug|user_?name|login|handle|code|key|sku|id|token)$/i
/** What follows such a segment is the name of a resource. */
const ROOT_SEGMENT = /^(?:|api|v\d+)$/
const SMALL_NUMBER = /^\d{1,7}$/
/** The objects that only wrap a result. */
const WRAPPERS = /^(?:body|location|data|results?|items|rows|edges|node|\d+)$/
const MIN_GENERATED_LENGTH = 8
const MIN_CODE_LENGTH = 4

function isMailed({ path }: Source): boolean {
  return path.startsWith(MAIL_PATH)
}

/** `productId`, `products` and `product_ids` all give `product`. */
function nounOf(name: string): string {
  return name
    .replace(/[._-]?ids?$/i, '')
    .toLowerCase()
    .replace(/(?:ies|y|s)$/, '')
}

function findLast<Item>(items: readonly Item[], test: (item: Item) => boolean): Item | undefined {
  return [...items].reverse().find(test)
}

/** Follows one journey, request by request. */
export class Bindings {
  private readonly sources = new Map<string, Source[]>()
  /** The values that the client had before any response contained them. */
  private readonly own = new Set<string>()
  /** The rows of the fixture that have a value. */
  private readonly rowsWith: (text: string) => readonly TableRow[]
  private readonly handles = new Set<string>()

  constructor(rowsWith: (text: string) => readonly TableRow[]) {
    this.rowsWith = rowsWith
  }

  private isStored(text: string): boolean {
    return this.rowsWith(text).length > 0
  }

  /** The tables of the fixture that have this value in a column such as `slug`. */
  private tablesWithHandle(text: string): string[] {
    const hasHandle = (row: TableRow): boolean =>
      cellsOf(row).some(([value, { name }]) => String(value) === text && HANDLE_NAME.test(name))
    return this.rowsWith(text)
      .filter(hasHandle)
      .map(({ table }) => table)
  }

  /** Call this after the request's own values have been looked up. */
  add(index: number, { request, values }: Draft, route: string): void {
    for (const [value, { name, part }] of leavesOf((map) => mapMessage(request, map))) {
      if (!this.sources.has(String(value))) this.own.add(String(value))
      if (part !== 'path' && HANDLE_NAME.test(name)) this.handles.add(String(value))
    }
    const resource = route.split('/').filter((segment) => segment !== PARAMETER && segment !== '')
    const isFromWrite = succeeded(request) && !isDeclaredRead(request)
    for (const [path, value] of values) {
      const names = path.split('.').filter((key) => !WRAPPERS.test(key))
      const owner = findLast(names.map(nounOf), Boolean) ?? nounOf(resource.at(-1) ?? '')
      const text = String(value)
      if (!this.sources.has(text)) this.sources.set(text, [])
      this.sources.get(text)!.push({ index, path, value, owner, isFromWrite })
      if (HANDLE_NAME.test(path) && !path.startsWith('location') && !path.startsWith(MAIL_PATH)) this.handles.add(text)
    }
  }

  /** Whether a segment of a path is a value rather than a part of its route. `isInPrefix`: it leads to a router. */
  isParameter(segment: string, previous: string, isInPrefix: boolean): boolean {
    const text = percentDecoded(segment)
    if (/^\d+$|@/.test(text) || (/\d/.test(text) && text.length >= 12)) return true
    if (text.length < 3) return false
    // A user called admin does not make /api/admin a path with a parameter.
    if (ROOT_SEGMENT.test(previous) && /^[a-z]+$/.test(text) && this.issuerOf(text) === undefined) return false
    const isOfPrevious = (table: string): boolean => nounOf(table).endsWith(nounOf(previous))
    return this.handles.has(text) || this.tablesWithHandle(text).some((table) => !isInPrefix || isOfPrevious(table))
  }

  /** The response that gave the client a value which it did not have before. */
  issuerOf(text: string): Source | undefined {
    return this.own.has(text) || this.isStored(text) ? undefined : this.sources.get(text)?.[0]
  }

  sourceOf(value: Leaf, place: Place): Source | undefined {
    const text = place.part === 'path' ? percentDecoded(String(value)) : String(value)
    const sources = this.sources.get(text)
    if (sources === undefined) return undefined
    if (VERSION_NAME.test(place.name)) return findLast(sources, ({ path }) => VERSION_NAME.test(path))
    if (place.part === 'cookie') return findLast(sources, ({ path }) => path === `cookie.${place.name}`)
    // A code in a mail is often a small number too.
    const mailed = this.own.has(text) || this.isStored(text) ? undefined : sources.find(isMailed)
    if (mailed === sources[0] && text.length >= MIN_CODE_LENGTH && /\d|[A-Z].*[A-Z]/.test(text)) return mailed
    if (SMALL_NUMBER.test(text)) return this.sourceOfId(text, place, sources)
    if (this.own.has(text) || this.isStored(text)) return undefined
    const looksGenerated = text.length >= MIN_GENERATED_LENGTH && /\d|[a-z][A-Z].*[A-Z]/.test(text)
    return looksGenerated || this.handles.has(text) || place.part === 'path'
      ? sources.find((source) => !isMailed(source))
      : undefined
  }

  /** A small number is an id only where names say so, and order 1 must not become user 1. */
  private sourceOfId(text: string, { part, name }: Place, sources: readonly Source[]): Source | undefined {
    const isStored = this.isStored(text)
    const ids = sources.filter(({ path, isFromWrite }) => ID_NAME.test(path) && (isFromWrite || !isStored))
    const noun = name === 'sub' ? 'user' : nounOf(name)
    const named = ids.filter(({ owner }) => noun !== '' && owner !== '' && owner.endsWith(noun))
    if (named.length > 0) return named.find(({ isFromWrite }) => isFromWrite) ?? named[0]
    if (isStored || !(part === 'path' || name === 'sub' || ID_NAME.test(name))) return undefined
    // A plain `id` most likely means what was made last. Another noun counts only if nothing else had this number.
    if (noun === '') return findLast(ids, ({ isFromWrite }) => isFromWrite) ?? ids[0]
    return new Set(ids.map(({ owner }) => owner)).size === 1 ? ids[0] : undefined
  }
}
