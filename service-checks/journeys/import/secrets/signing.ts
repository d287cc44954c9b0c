/** Finds out which key has signed a token or a request, by signing it again with each key that the recording knows. */
import { providerKeysIn } from '../../../../sim/secrets/policy.ts'
import { sortedBy } from '../../../search/data/lists.ts'
import { KEY_ENCODINGS, type KeyEncoding, type Row, type Signature } from '../../format/journey.ts'
import { isSignedWith } from '../../format/jwt.ts'
import { percentDecoded } from '../../format/leaves.ts'
import { referenceText, SECRET } from '../../format/references.ts'
import { cookieSignatureOf, digestOf } from '../../format/signature.ts'
import { type Draft, SIGNATURE_HEADER } from '../exchange.ts'
import type { CommittedSource, Secret, SecretNames, SigningKey } from './secret.ts'

export interface SignedRequest {
  readonly signature: Signature
  readonly key: Secret
}

const ALGORITHM_BY_BYTES: Readonly<Record<number, Signature['algorithm']>> = { 20: 'sha1', 32: 'sha256', 64: 'sha512' }
const ENCODED_DIGEST = /[\w+/-]{27,}=*/g
/** As Express, Fastify, Hono and better-auth sign a cookie. */
const SIGNED_COOKIE = /^(?:s:)?(.+)\.([A-Za-z\d+/]{43}=?)$/
const TIME = /(?<![\w+/-])\d{10}(?:\d{3})?(?![\w+/-])/g
const ID_HEADER = /(?:webhook|svix)-id$/
/** A test that signs a time further from the present than this means to. */
const MAX_PRESENT_SECONDS = 60
/** A search of the source costs thousands of hashes. After this many in vain, only the known keys are tried. */
const MAX_MISSES = 100

function encodingsOf(key: string): (KeyEncoding | undefined)[] {
  const forms = { base64: /^[\w+/-]{8,}=*$/, hex: /^(?:[\da-f]{2}){4,}$/i }
  return [undefined, ...KEY_ENCODINGS.filter((encoding) => forms[encoding].test(key))]
}

/** A time in a header, and what stands for it in a signature's templates. */
interface SignedTime {
  readonly header: string
  readonly digits: string
  readonly placeholder: string
  readonly timeMs: number
}

function timesIn(headers: Readonly<Record<string, string>>): SignedTime[] {
  return Object.entries(headers).flatMap(([header, value]) =>
    (value.match(TIME) ?? []).map((digits) => {
      const isSeconds = digits.length === 10
      return {
        header,
        digits,
        placeholder: isSeconds ? '<seconds>' : '<milliseconds>',
        timeMs: Number(digits) * (isSeconds ? 1000 : 1),
      }
    }),
  )
}

/** What may have been signed: the body alone, or after a time and an id, as Stripe, Slack and Standard Webhooks have it. */
function contentsOf(headers: Readonly<Record<string, string>>): { content: string; time?: SignedTime }[] {
  const ids = Object.keys(headers).filter((name) => ID_HEADER.test(name))
  const timed = timesIn(headers).flatMap((time) => {
    const stamp = time.placeholder
    const prefixes = [`${stamp}.`, `${stamp}:`, stamp, `v0:${stamp}:`, ...ids.map((id) => `<header:${id}>.${stamp}.`)]
    return prefixes.map((prefix) => ({ content: `${prefix}<body>`, time }))
  })
  return [{ content: '<body>' }, ...timed]
}

export class SigningKeys {
  private readonly names: SecretNames
  private readonly known: readonly Secret[]
  private readonly others: () => readonly string[]
  /** The keys that are test data, once they have signed something. */
  private readonly used: Secret[] = []
  /** By header: what its last signature covered. */
  private readonly usualContents = new Map<string, string>()
  private missesLeft = MAX_MISSES

  /** `stored` are the credentials in rows. Like those in the source, the files may have them as they are. */
  constructor(
    known: readonly Secret[],
    stored: readonly string[],
    source: CommittedSource | undefined,
    names: SecretNames,
  ) {
    let others: readonly string[] | undefined
    this.known = known
    this.names = names
    this.others = () => (others ??= [...stored, ...(source?.keys() ?? [])])
  }

  private find(signs: (key: string, encoding: KeyEncoding | undefined) => boolean): SigningKey | undefined {
    for (const secret of [...this.used, ...this.known])
      for (const encoding of encodingsOf(secret.value)) if (signs(secret.value, encoding)) return { secret, encoding }
    for (const value of this.missesLeft > 0 ? this.others() : [])
      for (const encoding of encodingsOf(value)) {
        if (!signs(value, encoding)) continue
        const standIn = providerKeysIn(value).length > 0 ? undefined : value
        const secret = { name: this.names.next('JOURNEY_KEY'), value, isPassword: false, standIn }
        this.used.push(secret)
        return { secret, encoding }
      }
    this.missesLeft--
    return undefined
  }

  keyOfToken(token: string, header: Row): SigningKey | undefined {
    return this.find((key, encoding) => isSignedWith(token, header, key, encoding))
  }

  /** Only a variable can have another value in the check, so no other key is tried. */
  signatureOfCookie(cookie: string): Pick<Secret, 'value' | 'signs'> | undefined {
    const [, text, value] = SIGNED_COOKIE.exec(percentDecoded(cookie)) ?? []
    if (text === undefined || value === undefined) return undefined
    const key = this.known.find((one) => cookieSignatureOf(text, one.value, value.endsWith('=')) === value)
    return key && { value, signs: { text, key } }
  }

  signatureOf(draft: Draft): SignedRequest | undefined {
    const { headers = {} } = draft.request
    for (const [header, value] of Object.entries(headers).filter(([name]) => SIGNATURE_HEADER.test(name)))
      for (const text of value.match(ENCODED_DIGEST) ?? []) {
        const signed = this.explain(draft, header, text)
        if (signed !== undefined) return signed
      }
    return undefined
  }

  private explain(
    { request: { headers = {} }, body, clockMs }: Draft,
    header: string,
    text: string,
  ): SignedRequest | undefined {
    const encoding = /^[\da-f]+$/.test(text) ? 'hex' : text.endsWith('=') ? 'base64' : 'base64url'
    const digest = Buffer.from(text, encoding)
    const algorithm = ALGORITHM_BY_BYTES[digest.length]
    if (algorithm === undefined) return undefined
    const usual = this.usualContents.get(header)
    for (const { content, time } of sortedBy(contentsOf(headers), (one) => [one.content === usual ? 0 : 1])) {
      const signed = { headers, body, timeMs: time?.timeMs ?? clockMs }
      const found = this.find((key, keyEncoding) =>
        digestOf({ key, keyEncoding, algorithm, encoding, content }, signed).equals(digest),
      )
      if (found === undefined) continue
      this.usualContents.set(header, content)
      const templates = { [header]: headers[header]!.replace(text, '<signature>') }
      if (time !== undefined)
        templates[time.header] = (templates[time.header] ?? headers[time.header]!).replace(
          time.digits,
          time.placeholder,
        )
      const age = Math.round((clockMs - signed.timeMs) / 1000)
      const key = referenceText({ source: SECRET, path: found.secret.name })
      const ageSeconds = Math.abs(age) > MAX_PRESENT_SECONDS ? age : undefined
      return {
        key: found.secret,
        signature: { key, keyEncoding: found.encoding, algorithm, encoding, content, headers: templates, ageSeconds },
      }
    }
    return undefined
  }
}
