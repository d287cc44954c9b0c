/**
 * What counts as a credential, for reports and for journeys alike. Reports mask all of them. Journeys also ask where a
 * value came from, because a replay must send what the tests sent.
 */
import { asciiCase } from '../protocols/decoder.ts'

export interface NameMeaning {
  readonly isPassword: boolean
  /** False if the name also holds other data, as `token` holds the symbol of a currency. */
  readonly isCertain: boolean
}

/** A credential at a position of a text. */
export interface Mention {
  readonly value: string
  readonly at: number
}

/** A value that a text gives a name, as JSON, a URL, a header, GraphQL, SQL and XML do. */
export interface NamedMention extends Mention {
  readonly name: string
}

/** Each matches the end of a name whose words are in lower case and joined by underscores. The first match decides. */
const MEANINGS: readonly (readonly [RegExp, NameMeaning])[] = [
  [
    /pass(?:word|wd|phrase)(?:_?(?:hash|confirm(?:ation)?))?$|(?:^|_)(?:pwd|pw)$/,
    { isPassword: true, isCertain: true },
  ],
  [/(?:^|_)(?:pass|pin)$/, { isPassword: true, isCertain: false }],
  [
    /(?:secret(?:_answer)?|jwt|authorization|session_?id|(?:api|access|auth|private|secret|subscription|signing|encryption|master)_?keys?|(?:access|refresh|api|auth)_?token)$/,
    { isPassword: false, isCertain: true },
  ],
  [
    /(?:token|auth|cookie|credentials?|signature(?:_\d+)?|(?:^|_)(?:otp|sid)|(?:reset|verification|confirmation|recovery|backup|otp|auth)_?codes?)$/,
    { isPassword: false, isCertain: false },
  ],
]
/** Saves testing the patterns above on most names. */
const MAY_MEAN = /pass|pw|pin|secret|jwt|auth|session|key|token|cookie|credential|signature|otp|sid|code/i

export function meaningOf(name: string): NameMeaning | undefined {
  if (!MAY_MEAN.test(name)) return undefined
  const words = asciiCase(name.replaceAll(/(?<=[a-z])(?=[A-Z])|[.-]/g, '_'), 'lower')
  return MEANINGS.find(([pattern]) => pattern.test(words))?.[1]
}

/** Whether a header, a parameter, a field or a column of this name holds credentials. */
export function isSecretName(name: string): boolean {
  return meaningOf(name) !== undefined
}

export const PROVIDER_PREFIX =
  /(?:[spr]k_(?:live|test)_|whsec_|sk-|gh[pousr]_|github_pat_|glpat-|xox[abprs]-|AKIA|ASIA|AIza|SG\.|npm_)/
/** A key has a run of letters and digits that is too long for a word, which `npm_package_version` lacks. */
const PROVIDER_KEY = new RegExp(
  `(?<![\\w-])${PROVIDER_PREFIX.source}(?=[\\w.-]{0,80}?(?=[A-Za-z]{0,40}\\d|[A-Z]{0,9}[a-z]{1,9}[A-Z])[A-Za-z\\d]{12})[\\w.-]*[\\w-]`,
  'g',
)
const PRIVATE_KEY = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----[^-]+-----END [A-Z ]{0,20}PRIVATE KEY-----/g
const BEARER_TOKEN = /(?<=\bBearer )[\w.~+/=|-]{8,}/gi
const URL_PASSWORD = /(?<=:\/\/[^\s/:@"]{0,99}:)[^\s/@"]+(?=@)/g

function mentionsOf(text: string, ...patterns: readonly RegExp[]): Mention[] {
  return patterns.flatMap((pattern) =>
    Array.from(text.matchAll(pattern), (match) => ({ value: match[0], at: match.index })),
  )
}

/** The keys that are recognised by their own form, wherever they stand. */
export function providerKeysIn(text: string): Mention[] {
  return mentionsOf(text, PROVIDER_KEY, PRIVATE_KEY)
}

/** The credentials that a marker announces: a bearer token, and the password of a URL. */
export function markedCredentialsIn(text: string): Mention[] {
  return [
    ...(/bearer /i.test(text) ? mentionsOf(text, BEARER_TOKEN) : []),
    ...(text.includes('://') ? mentionsOf(text, URL_PASSWORD) : []),
  ]
}

/** A word before something that can begin a value. */
const NAME = /(?<![\w-])[\w-]+(?=["'\\:=>\]]|\s{1,9}[:=']|%5D)/g
/** Each begins at the end of a name, and captures the value, which is the end of the match. */
const VALUE_FORMS = [
  /["']?\s{0,9}[:=]\s{0,9}"((?:[^"\\\n]|\\.)+)/y,
  /(?:["']?\s{0,9}[:=]\s{0,9}|(?<=password) )'((?:[^'\\\n]|\\.)+)/iy,
  // JSON inside a JSON string.
  /\\": ?\\"([^"\\\n]+)/y,
  /(?:\]|%5D)?=(?![$=>])([^&\s"'`,;\\]+)/y,
  // A field of a multipart form, and a header of a stream that could not be decoded.
  /(?:"\r\n\r\n|(?<=^[\w-]+): )([^\r\n]+)/my,
  /(?<=<[\w:-]+)>([^<\n]+)(?=<\/)/y,
]

export function namedValuesIn(text: string, isWanted: (name: string) => boolean = isSecretName): NamedMention[] {
  const found: NamedMention[] = []
  let endOfLast = 0
  for (const match of text.matchAll(NAME)) {
    const [name, index] = [match[0], match.index]
    if (index < endOfLast || !isWanted(name)) continue
    for (const form of VALUE_FORMS) {
      form.lastIndex = index + name.length
      const value = form.exec(text)?.[1]
      if (value === undefined) continue
      endOfLast = form.lastIndex
      found.push({ name, value, at: endOfLast - value.length })
      break
    }
  }
  return found
}

/** Separates a credential from a scheme such as `Bearer`, which is no secret. */
export function withoutScheme(credential: string): { readonly scheme: string; readonly value: string } {
  const scheme = /^(?:Bearer|Basic|Token|Digest|JWT|ApiKey) +/i.exec(credential)?.[0] ?? ''
  return { scheme, value: credential.slice(scheme.length) }
}
