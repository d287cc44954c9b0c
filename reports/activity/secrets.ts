import { strFromU8, strToU8 } from 'fflate'
import { spellingsOf } from '../../sim/process/secret-variables.ts'

/** The endings of names of headers, parameters and fields that hold credentials. */
const NAME =
  '(?:pass(?:word|wd|phrase)(?:[-_]?hash)?|secret|token|jwt|auth|authorization|cookie|credentials?|signature(?:-\\d+)?|' +
  'session[-_]?id|(?:api|access|auth|private|secret|subscription)[-_]?key)'
const SECRET_NAME = new RegExp(`${NAME}$`, 'i')

/** Each captures what precedes a credential, and then the credential. */
const PATTERNS = [
  `(${NAME}["']?\\s{0,9}[:=]\\s{0,9}")((?:[^"\\\\\\n]|\\\\.)+)`,
  `(${NAME}["']?\\s{0,9}[:=]\\s{0,9}'|password ')((?:[^'\\\\\\n]|\\\\.)+)`,
  // JSON inside a JSON string.
  `(${NAME}\\\\": ?\\\\")([^"\\\\\\n]+)`,
  `(${NAME}=)(?![$=>])([^&\\s"'\`,;\\\\]+)`,
  // A field of a multipart form, and a header of a stream that could not be decoded.
  `(${NAME}"\\r\\n\\r\\n|^[\\w-]{0,40}${NAME}: )([^\\r\\n]+)`,
  '(\\bBearer )([\\w.~+/=-]{8,})',
  '(://[^\\s/:@"]{0,99}:)([^\\s/@"]+)(?=@)',
].map((pattern) => new RegExp(pattern, 'gim'))

/** A small number is a fencing token, whose order a reader needs to see. */
export const FENCING_TOKEN = /token\W+\d{1,5}$/i

/** A shorter value is masked only where it has a name, because it also occurs by coincidence. */
const MIN_LENGTH = 6

export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name)
}

/**
 * Masks credentials. A value that was recognized once is also masked wherever else it appears, such as in a log line.
 * Masks are numbered, so a reader can still tell whether two requests used the same token.
 */
export class Secrets {
  private readonly masks = new Map<string, string>()
  private count = 0
  /** By their first characters, longest first. */
  private readonly values = new Map<string, string[]>()

  /** `variables`: the values of secret variables, each with its name, which becomes its mask. */
  constructor(variables: ReadonlyMap<string, string> = new Map()) {
    for (const [value, name] of variables) {
      const mask = `[${name}]`
      // As the bytes of a binary message, and in base64.
      const bytes = strFromU8(strToU8(value), true)
      for (const spelling of [...spellingsOf(value), bytes, btoa(bytes)]) this.register(spelling, mask)
      this.masks.set(mask, mask)
    }
  }

  /** Registers a credential and returns its mask. An authentication scheme stays readable. */
  mask(credential: string): string {
    // Text may be redacted more than once.
    if (/^(?:\w+ |[^=;]+=)?\[secret-\d+\](?:$|;)|^$/.test(credential)) return credential
    const [, scheme = '', value = ''] = /^((?:Bearer|Basic|Token|Digest) )?(.*)$/is.exec(credential)!
    if (!this.masks.has(value)) {
      const mask = `[secret-${++this.count}]`
      for (const spelling of [...spellingsOf(value), ...(/^basic/i.test(scheme) ? basicPassword(value) : [])])
        this.register(spelling, mask)
    }
    return scheme + this.masks.get(value)!
  }

  redact(text: string): string {
    const masked = PATTERNS.reduce(
      (rest, pattern) =>
        rest.replace(
          pattern,
          (_all, before: string, value: string) =>
            before + (FENCING_TOKEN.test(before + value) ? value : this.mask(value)),
        ),
      text,
    )
    return this.redactKnown(masked)
  }

  /** Masks only the values that have been registered. */
  private redactKnown(text: string): string {
    if (this.values.size === 0) return text
    let result = ''
    let copied = 0
    for (let at = 0; at <= text.length - MIN_LENGTH; at++) {
      const candidates = this.values.get(text.slice(at, at + MIN_LENGTH))
      if (candidates === undefined) continue
      // Assertion messages shorten long strings.
      const start = /^.{12,200}?(?=…|\.{3})/.exec(text.slice(at, at + 203))?.[0]
      const whole = candidates.find((one) => text.startsWith(one, at))
      const value = whole ?? candidates.find((one) => start !== undefined && one.startsWith(start))
      if (value === undefined || (at > 0 && text.startsWith('[secret-', at - 1))) continue
      result += text.slice(copied, at) + this.masks.get(value)!
      copied = at + (whole ?? start!).length
      at = copied - 1
    }
    return result + text.slice(copied)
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
    if (value.length < MIN_LENGTH) return
    const start = value.slice(0, MIN_LENGTH)
    this.values.set(
      start,
      [...(this.values.get(start) ?? []), value].sort((a, b) => b.length - a.length),
    )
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
