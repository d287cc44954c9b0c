import { asciiCase } from '../protocols/decoder.ts'

export type Variables = Readonly<Record<string, string | undefined>>

const SECRET_WORD =
  /(?:secrets?|pass(?:word|wd|phrase)|tokens?|credentials?|authorization|(?:api|access|secret|private|signing|encryption|master)_?key|(?:db|pg)pass)(?:_|\d*$)|(?:^|_)(?:keys?|pass|pw|salt|pepper|jwt|auth|dsn|cookie)(?:_?\d+|_base(?:64)?|_hex|_pem)?$|_pwd$/
/** Matches names that only look secret, such as `token_ttl` or `cache_key`. */
const NOT_SECRET =
  /(?:^|_)max_|_(?:file|path|dir|name|url|uri|endpoint|host|header|prefix|type|ttl|ms|seconds|expiry|in|length|table|issuer|audience|algorithm|provider)$|(?:public|publishable|idempotency|routing|partition|primary|sort|cache|lock|queue|stream)_key$/
/** Shorter values, and those that match `PLACEHOLDER`, are not masked: they also occur in unrelated text. */
const MIN_LENGTH = 6
const PLACEHOLDER = /^(?:postgres|password|secret|enabled|disabled|required|default|undefined)$/i
const URL_PASSWORD = /:\/\/[^\s/:@]*:([^\s/]+)@/
/** The end of a webhook's path is its credential. */
const WEBHOOK_KEY = /^https?:\/\/.+\/((?=[\w-]*\d)[\w-]{16,})$/

const found = new WeakMap<Variables, ReadonlyMap<string, string>>()

function wordsOf(name: string): string {
  return asciiCase(name.replaceAll(/(?<=[a-z])(?=[A-Z])|[.-]/g, '_'), 'lower')
}

export function isSecretVariable(name: string): boolean {
  return SECRET_WORD.test(wordsOf(name)) && !NOT_SECRET.test(wordsOf(name))
}

/** The values of variables that look secret, each with the name of its variable. */
export function secretValues(variables: Variables): ReadonlyMap<string, string> {
  const values = new Map<string, string>()
  for (const [name, value = ''] of Object.entries(variables)) {
    const words = wordsOf(name)
    const isSecret = isSecretVariable(name)
    const parts = [
      // Output is recorded line by line, and a list of keys is used one at a time.
      ...(isSecret ? [value, ...value.split(words.endsWith('keys') ? /, ?/ : /\r?\n|\\n/)] : []),
      URL_PASSWORD.exec(value)?.[1],
      words.includes('hook') ? WEBHOOK_KEY.exec(value)?.[1] : undefined,
    ]
    for (const part of parts)
      if (part !== undefined && part.length >= MIN_LENGTH && !PLACEHOLDER.test(part)) values.set(part, name)
  }
  return values
}

/** A value as it may appear in a URL, a form, JSON or SQL, or decoded. */
export function spellingsOf(value: string): readonly string[] {
  const conversions = [
    () => value,
    () => encodeURIComponent(value),
    () => encodeURI(value),
    () =>
      encodeURIComponent(value)
        .replaceAll('%20', '+')
        .replaceAll(/[!'()~]/g, (sign) => `%${asciiCase(sign.charCodeAt(0).toString(16), 'upper')}`),
    () => decodeURIComponent(value),
    () => JSON.stringify(value).slice(1, -1),
    () => JSON.parse(`"${value}"`) as string,
    () => value.replaceAll("'", "''"),
  ]
  return conversions.flatMap((convert) => {
    try {
      return [convert()]
    } catch {
      // The value is not in this encoding.
      return []
    }
  })
}

/** Masks the secret variables of a run's programs in texts that exist without a trace: violations and names of steps. */
export class SecretVariables {
  private readonly environments = new Set<Variables>()
  /** Longest first, because one value may contain another. */
  private readonly spellings: (readonly [text: string, name: string])[] = []

  get isEmpty(): boolean {
    return this.spellings.length === 0
  }

  add(variables: Variables): void {
    if (this.environments.has(variables)) return
    this.environments.add(variables)
    if (!found.has(variables)) found.set(variables, secretValues(variables))
    this.register(found.get(variables)!)
  }

  addVariable(name: string, value: string): void {
    this.register(secretValues({ [name]: value }))
  }

  /** Registers secrets. `values` maps each secret to the name that becomes its mask. */
  register(values: ReadonlyMap<string, string>): void {
    for (const [value, name] of values)
      for (const spelling of spellingsOf(value))
        if (!this.spellings.some(([known]) => known === spelling)) this.spellings.push([spelling, name])
    this.spellings.sort(([a], [b]) => b.length - a.length)
  }

  /**
   * Replaces each secret value with `[NAME]`. If the text has been transformed, pass the transformation as `convert`.
   */
  mask(text: string, convert?: (value: string) => string): string {
    let masked = text
    for (const [value, name] of this.spellings) {
      const spelling = convert?.(value) ?? value
      if (spelling.length < MIN_LENGTH) continue
      masked = masked.replaceAll(spelling, () => `[${name}]`)
      // Assertion messages shorten long strings.
      for (let length = spelling.length - 1; length >= 12 && masked.includes(spelling.slice(0, 12)); length--)
        for (const cut of ['…', '...']) masked = masked.replaceAll(spelling.slice(0, length) + cut, () => `[${name}]`)
    }
    return masked
  }
}
