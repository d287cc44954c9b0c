/** Turns the drafts of one journey into a file's contents: with references, routes and no secrets. */
import { replaceFound } from '../../../sim/secrets/value-finder.ts'
import {
  type Journey,
  JOURNEY_VERSION,
  type JourneyRequest,
  type SecretDeclaration,
  type TokenRecipe,
} from '../format/journey.ts'
import { decodeJwt } from '../format/jwt.ts'
import { type Leaf, mapLeaves, mapMessage, mapNames, type Place } from '../format/leaves.ts'
import { type Filter, referenceText, SECRET } from '../format/references.ts'
import { defaultRouteOf, graphqlOperationOf, PARAMETER } from '../format/routes.ts'
import { Bindings, type Source } from './bindings.ts'
import { commonHeadersOf, withoutHeaders } from './common-headers.ts'
import type { Draft } from './exchange.ts'
import { RowIndex } from './rows.ts'
import type { ConcealedRows } from './secrets/concealed-rows.ts'
import { credentialsAt } from './secrets/credentials.ts'
import type { Secret } from './secrets/secret.ts'
import { SecretTable } from './secrets/secret-table.ts'
import type { SignedRequest } from './secrets/signing.ts'

/** What takes the secrets out of the journeys of one recording. */
export interface Concealment {
  readonly table: SecretTable
  readonly rows?: ConcealedRows
  readonly signatures?: ReadonlyMap<Draft, SignedRequest>
}

/** A claim of this size is a time in seconds, between 2001 and 2286. */
const EPOCH_SECONDS = /^\d{10}(?:\.\d+)?$/
/** In a token, a plain id is that of the user, whatever was created last. */
const SUBJECT_CLAIM = /^_?u?id$/
/** A shorter value of a cookie is a preference, which a response has by coincidence. */
const MIN_SESSION_LENGTH = 8
/** A value within text, with its name if it has one: an argument in GraphQL, a token after its scheme, or a part of a URL. */
const EMBEDDED_VALUE = /(?<=\b(\w{1,40})"?\s{0,9}[:=]\s{0,9}"?|)[\w.~+%-]+=*/g

export class JourneyBuilder {
  private readonly concealment: Concealment
  private readonly table: SecretTable
  private readonly drafts: readonly Draft[]
  private readonly bindings: Bindings
  private readonly declarations = new Map<string, SecretDeclaration>()
  private readonly routes: string[] = []
  /** By the index of the request. */
  private readonly names = new Map<number, string>()
  private nowMs: number

  /** Without `concealment`, nothing is replaced. Such a journey must not leave memory. */
  constructor(
    drafts: readonly Draft[],
    rows: RowIndex = new RowIndex([]),
    concealment: Concealment = { table: new SecretTable() },
  ) {
    this.concealment = concealment
    this.table = concealment.table
    this.drafts = drafts
    this.bindings = new Bindings(rows.within(drafts[0]!.fixtures))
    this.nowMs = drafts[0]!.clockMs
  }

  build(recording: string): Journey {
    const { clockMs, fixtures } = this.drafts[0]!
    const rows = fixtures && this.concealment.rows?.of(fixtures)
    for (const secret of rows?.secrets ?? []) this.declare(secret)
    const common = commonHeadersOf(this.drafts.map(({ request }) => request))
    const headers = mapLeaves(common, 'header', (value, place) => this.conceal(value, place))
    const requests = this.drafts.map((draft, index) =>
      this.requestOf({ ...draft, request: withoutHeaders(this.signed(draft), common) }, index),
    )
    const recordedAt = new Date(clockMs).toISOString()
    return {
      version: JOURNEY_VERSION,
      recording,
      recordedAt: recordedAt.startsWith('20') ? recordedAt : undefined,
      secrets: this.declarations.size === 0 ? undefined : Object.fromEntries(this.declarations),
      headers: Object.keys(headers).length === 0 ? undefined : headers,
      maskedColumns: rows?.columns.length ? [...rows.columns].sort() : undefined,
      fixtures: rows?.data,
      requests: requests.map((request, index) => ({ as: this.names.get(index), ...request })),
    }
  }

  /** The request with the recipe for its signature in place of the headers that have one. */
  private signed(draft: Draft): JourneyRequest {
    const { signature, key } = this.concealment.signatures?.get(draft) ?? {}
    if (signature === undefined) return draft.request
    this.declare(key!)
    const headers = Object.entries(draft.request.headers!).filter(([name]) => !Object.hasOwn(signature.headers, name))
    return { ...draft.request, headers: Object.fromEntries(headers), signature }
  }

  private requestOf(draft: Draft, index: number): JourneyRequest {
    this.nowMs = draft.clockMs
    const parameters = this.parametersOf(draft)
    // The names that have braces count as values.
    const { method, path, ...rest } = this.withRewrittenNames(
      mapMessage(draft.request, (value, place) => {
        if (place.part === 'signature') return value
        const isFixed = place.part === 'path' && !parameters[Number(place.keys[0])]
        return isFixed ? this.conceal(value, place) : this.rewrite(value, place)
      }),
    )
    const segments = defaultRouteOf(path).split('/')
    const route = segments.map((segment, at) => (parameters[at] === true ? PARAMETER : segment)).join('/')
    this.routes.push(route)
    this.bindings.add(index, draft, route)
    return { method, path, route: route === defaultRouteOf(path) ? undefined : route, ...rest }
  }

  /** An id can be the name of a field, as in `{ "quantities": { "ID": 2 } }`. Other names and bytes only lose their secrets. */
  private withRewrittenNames(request: JourneyRequest): JourneyRequest {
    const { table } = this
    const rewriteName = (name: string, parent: string): string => {
      if (name.includes('{{')) return name
      const place: Place = { part: 'text', name: parent, keys: [] }
      return /\d|[a-z][A-Z].*[A-Z]/.test(name) ? this.bind(name, place, (text) => table.blank(text)) : table.blank(name)
    }
    const blank = <Text extends string | undefined>(text: Text): Text => (text && table.blank(text)) as Text
    const blankBytes = (base64: string | undefined): string | undefined => base64 && table.blankBytes(base64, 'base64')
    return {
      ...request,
      query: mapNames(request.query, rewriteName),
      headers: mapNames(request.headers, blank),
      cookies: mapNames(request.cookies, blank),
      json: mapNames(request.json, rewriteName),
      form: mapNames(request.form, rewriteName),
      multipart: request.multipart?.map((part) => ({
        ...part,
        name: blank(part.name),
        filename: blank(part.filename),
        base64: blankBytes(part.base64),
      })),
      base64: blankBytes(request.base64),
      redirect: blank(request.redirect),
    }
  }

  /** For each segment of the path, whether it is a parameter. The framework's pattern decides, as far as it reaches. */
  private parametersOf({ request, pattern = '' }: Draft): boolean[] {
    const segments = request.path.replace(/\/$/, '').split('/')
    const tail = pattern.split('/').filter((part) => part !== '')
    const start = segments.length - tail.length
    const isMatch = start > 0 && tail.every((part, at) => part.startsWith(':') || part === segments[start + at])
    return segments.map((segment, at) =>
      isMatch && at >= start
        ? tail[at - start]!.startsWith(':')
        : this.bindings.isParameter(segment, segments[at - 1] ?? '', isMatch && pattern !== ''),
    )
  }

  private rewrite(value: Leaf, place: Place): Leaf {
    const source = this.bindings.sourceOf(value, place)
    if (source !== undefined) {
      const changesType = place.part === 'json' && typeof source.value !== typeof value
      return this.refer(source, changesType ? (typeof value === 'number' ? 'number' : 'text') : undefined)
    }
    if (typeof value === 'number' || place.part === 'path') return this.conceal(value, place)
    // A credential is bound whatever its characters are, and wherever the response had it.
    const session = place.part === 'cookie' && value.length >= MIN_SESSION_LENGTH ? [{ value, at: 0 }] : []
    for (const { value: credential, at } of [...session, ...credentialsAt(value, place)]) {
      const issuer = this.bindings.issuerOf(credential)
      if (issuer === undefined) continue
      const [before, after] = [value.slice(0, at), value.slice(at + credential.length)]
      return `${this.rewrite(before, place)}${this.refer(issuer, undefined)}${this.rewrite(after, place)}`
    }
    return this.bind(value, place, (text) => String(this.conceal(text, place)))
  }

  /** Replaces the values of earlier responses within a text. `plain` is applied to the rest. */
  private bind(text: string, place: Place, plain: (text: string) => string): string {
    const found = [...text.matchAll(EMBEDDED_VALUE)].flatMap(({ 0: all, 1: name = '', index: at }) =>
      // The signs at its end may be the padding of base64, or may belong to the text.
      [all, all.replace(/[.=]+$/, '')].flatMap((word) => {
        const source = this.bindings.sourceOf(word, word === text ? place : { ...place, name })
        // A word of ordinary text may equal a handle by coincidence.
        if (source === undefined || (name === '' && word !== text && !/\d/.test(word))) return []
        return [{ at, length: word.length, label: source }]
      }),
    )
    return replaceFound(text, found, (source) => this.refer(source, undefined), plain)
  }

  private refer({ index, path }: Source, filter: Filter | undefined): string {
    if (!this.names.has(index)) {
      const segments = this.routes[index]!.split('/').filter((segment) => /^[a-z][\w-]*$/i.test(segment))
      const last = graphqlOperationOf(this.drafts[index]!.request)?.field.replace(/^[^a-z]+/i, '') ?? segments.at(-1)
      const base = last === undefined || last === '' ? 'page' : last
      const taken = new Set([SECRET, ...this.names.values()])
      let name = base
      for (let count = 2; taken.has(name); count++) name = `${base}${count}`
      this.names.set(index, name)
    }
    return referenceText({ source: this.names.get(index)!, path }, filter)
  }

  private conceal(value: Leaf, place: Place): Leaf {
    return this.table.conceal(value, place, (secret, filter) => {
      this.declare(secret)
      return referenceText({ source: SECRET, path: secret.name }, filter)
    })
  }

  private declare(secret: Secret): void {
    const { name, value, standIn, signedWith, signs } = secret
    if (this.declarations.has(name)) return
    if (signs === undefined)
      return void this.declarations.set(name, { standIn, jwt: signedWith && this.recipeOf(secret) })
    this.declare(signs.key)
    const text = String(this.conceal(signs.text, { part: 'text', name: '', keys: [] }))
    this.declarations.set(name, {
      cookieSignature: { text, key: signs.key.name, isPadded: value.endsWith('=') || undefined },
    })
  }

  /** Times become seconds from the token's first use, which keeps it as valid or as expired as it was then. */
  private recipeOf({ value: token, signedWith }: Secret): TokenRecipe {
    const { header, claims } = decodeJwt(token)!
    this.declare(signedWith!.secret)
    const rewritten = mapLeaves(claims, 'json', (value, place) => {
      const isTime = typeof value === 'number' && EPOCH_SECONDS.test(String(value))
      if (isTime && /^(?:iat|nbf|exp)$/.test(place.keys.join('.'))) return Math.ceil(value - this.nowMs / 1000)
      // Tokens are not nested.
      if (this.table.secretOf(String(value))?.signedWith !== undefined) return ''
      return this.rewrite(value, SUBJECT_CLAIM.test(place.name) ? { ...place, name: 'sub' } : place)
    })
    return { header, claims: rewritten, key: signedWith!.secret.name, keyEncoding: signedWith!.encoding }
  }
}
