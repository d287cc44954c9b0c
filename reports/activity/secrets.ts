import { strFromU8, strToU8 } from 'fflate'
import { spellingsOf } from '../../sim/process/secret-variables.ts'
import {
  isSecretName,
  markedCredentialsIn,
  type Mention,
  namedValuesIn,
  providerKeysIn,
  withoutScheme,
} from '../../sim/secrets/policy.ts'
import { replaceFound, ValueFinder } from '../../sim/secrets/value-finder.ts'

/** A small number is a fencing token, whose order a reader needs to see. */
export const FENCING_TOKEN = /token\W+\d{1,5}$/i

/** A test's password is often a word such as "password", which is also a part of routes and columns. */
const WORD = /^(?:\w+ )?[a-z_-]{1,16}$/i

/**
 * Masks credentials. A value that was recognized once is also masked wherever else it appears, such as in a log line.
 * Masks are numbered, so a reader can still tell whether two requests used the same token.
 */
export class Secrets {
  private readonly masks = new Map<string, string>()
  private count = 0
  private readonly known = new ValueFinder<string>()

  /** `variables`: the values of secret variables, each with its name, which becomes its mask. */
  constructor(variables: ReadonlyMap<string, string> = new Map()) {
    this.addVariables(variables)
  }

  addVariables(variables: Iterable<readonly [value: string, name: string]>): void {
    for (const [value, name] of variables) {
      const mask = `[${name}]`
      // As the bytes of a binary message, and in base64.
      const bytes = strFromU8(strToU8(value), true)
      for (const spelling of [...spellingsOf(value), bytes, btoa(bytes)]) this.register(spelling, mask)
      this.masks.set(mask, mask)
    }
  }

  /** Keeps new masks apart from those that `text` already has, which may stand for other credentials. */
  reserveMasksIn(text: string): void {
    for (const [, number] of text.matchAll(/\[secret-(\d+)\]/g)) this.count = Math.max(this.count, Number(number))
  }

  /** Registers a credential and returns its mask. An authentication scheme stays readable. */
  mask(credential: string): string {
    // Text may be redacted more than once.
    if (/^(?:\w+ |[^=;]+=)?\[secret-\d+\](?:$|;)|^$/.test(credential)) return credential
    // The placeholder <new> stands for any generated value, so a mask would make different secrets look equal.
    if (credential === '<new>') return credential
    const { scheme, value } = withoutScheme(credential)
    if (!this.masks.has(value)) {
      const mask = `[secret-${++this.count}]`
      for (const spelling of [...spellingsOf(value), ...(/^basic/i.test(scheme) ? basicPassword(value) : [])])
        this.register(spelling, mask)
    }
    return scheme + this.masks.get(value)!
  }

  /** Registers the credentials of a request or a response, because a report may quote them without their names. */
  learn(headers: readonly (readonly [name: string, value: string])[], body?: unknown): void {
    for (const [name, value] of headers) {
      const cookies = value
        .split(';', name === 'set-cookie' ? 1 : undefined)
        .map((pair) => pair.slice(pair.indexOf('=') + 1))
      for (const credential of name.endsWith('cookie') ? cookies : [value]) this.learnField(name, credential)
    }
    this.learnField('', body)
  }

  /** Registers what was stored under the name of a credential: a text, or each text of a structure that may be JSON. */
  learnStored(stored: unknown): void {
    const value = typeof stored === 'string' ? (parseJson(stored) ?? stored) : stored
    if (typeof value === 'string') this.mask(value)
    else if (typeof value === 'number' && !FENCING_TOKEN.test(`token=${value}`)) this.mask(String(stored))
    else for (const text of listTexts(value)) if (!WORD.test(text)) this.mask(text)
  }

  private learnField(name: string, value: unknown): void {
    if (typeof value === 'object' && value !== null)
      for (const [key, item] of Object.entries(value)) this.learnField(Array.isArray(value) ? name : key, item)
    else if (isSecretName(name) && !WORD.test(String(value))) this.mask(String(value))
  }

  redact(text: string): string {
    const named = namedValuesIn(text).filter(({ name, value }) => !FENCING_TOKEN.test(`${name}=${value}`))
    const mentions: Mention[] = [...named, ...markedCredentialsIn(text), ...providerKeysIn(text)]
    const masked = replaceFound(
      text,
      mentions.map(({ at, value }) => ({ at, length: value.length, label: value })),
      (value) => this.mask(value),
    )
    const known = this.known.find(masked, true).filter(({ at }) => at === 0 || !masked.startsWith('[secret-', at - 1))
    return replaceFound(masked, known, String)
  }

  /** Copies plain data with every string redacted. */
  redactData<Data>(data: Data, copies = new Map<object, unknown>()): Data {
    if (typeof data === 'string') return this.redact(data) as Data
    if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return data
    if (!copies.has(data)) {
      // A client may return anything, including an object that refers to itself.
      copies.set(data, '[circular]')
      copies.set(data, this.redactItems(data, copies))
    }
    return copies.get(data) as Data
  }

  private redactItems(data: object, copies: Map<object, unknown>): unknown {
    if (Object.prototype.toString.call(data) === '[object Date]') return data
    const item = (value: unknown): unknown => this.redactData(value, copies)
    const entry = ([key, value]: [unknown, unknown]): [unknown, unknown] => [
      item(key),
      typeof key === 'string' && typeof value === 'string' && isSecretName(key) ? this.mask(value) : item(value),
    ]
    if (Array.isArray(data)) return data.map(item)
    if (data instanceof Set) return new Set([...data].map(item))
    return data instanceof Map ? new Map([...data].map(entry)) : Object.fromEntries(Object.entries(data).map(entry))
  }

  private register(value: string, mask: string): void {
    if (this.masks.has(value)) return
    this.masks.set(value, mask)
    this.known.add(value, mask)
  }
}

/** Some APIs send their key as the user name, without a password. */
function basicPassword(value: string): readonly string[] {
  try {
    return [atob(value).replace(/:$|^[^:]*:(?!$)/, '')]
  } catch {
    // It is not base64.
    return []
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function listTexts(value: unknown, seen = new Set<unknown>()): readonly string[] {
  if (typeof value === 'string') return [value]
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || seen.has(value)) return []
  seen.add(value)
  const items = Symbol.iterator in value ? [...(value as Iterable<unknown>)] : Object.values(value)
  return items.flatMap((item) => listTexts(item, seen))
}
