/** Gives the secrets of journeys their values in one run. */
import { EPOCH_MS } from '../../../sim/node/clock.ts'
import type { Variables } from '../../../sim/process/secret-variables.ts'
import type { Journey, TokenRecipe } from '../format/journey.ts'
import { signJwt } from '../format/jwt.ts'
import { mapLeaves, mapValues } from '../format/leaves.ts'
import { filling, type Resolver } from '../format/references.ts'
import { cookieSignatureOf } from '../format/signature.ts'
import { UNKNOWN_SIGNING_KEY } from '../import/secrets/find-secrets.ts'

/** A request cannot be built, because a secret or a value of an earlier response is missing. */
export class Unresolved extends Error {
  readonly missing: { kind: 'missing secret'; name: string } | { kind: 'missing value'; reference: string }

  constructor(missing: Unresolved['missing']) {
    super(missing.kind === 'missing secret' ? `${missing.name} is not set` : `there is no ${missing.reference}`)
    this.missing = missing
  }
}

export const TIME_CLAIMS: ReadonlySet<string> = new Set(['iat', 'nbf', 'exp'])
/** Added to the times of a token that lie ahead, so that no trial is long enough to reach them. */
const YEAR_SECONDS = 365 * 86_400
/** A larger time in a recipe is absolute. */
const MAX_RELATIVE_SECONDS = 1e9

export function startMsOf({ recordedAt }: Journey): number {
  return recordedAt === undefined ? EPOCH_MS : Date.parse(recordedAt)
}

export class SecretValues {
  private readonly sources: readonly Variables[]
  private readonly serviceVariables: Variables

  /** The first source that has a name decides. */
  constructor(option: Variables, serviceVariables: Variables, testVariables: Variables) {
    this.sources = [option, serviceVariables, testVariables]
    this.serviceVariables = serviceVariables
  }

  given(name: string): string | undefined {
    return this.sources.find((source) => Object.hasOwn(source, name) && source[name] !== undefined)?.[name]
  }

  /** `resolve` gives the values of the references in a token's claims. */
  valueOf(journey: Journey, name: string, resolve: Resolver): string {
    const { standIn, jwt, cookieSignature } = journey.secrets![name]!
    if (cookieSignature !== undefined) {
      const { text, key, isPadded = false } = cookieSignature
      const signed = String(mapLeaves(text, 'cookie', filling(resolve)))
      return cookieSignatureOf(signed, this.valueOf(journey, key, resolve), isPadded)
    }
    // Without its key, a token that the tests made is sent as it was recorded.
    const isSigned = jwt !== undefined && (standIn === undefined || this.hasKey(jwt.key))
    const value = this.given(name) ?? (isSigned ? this.sign(journey, jwt, resolve) : standIn) ?? this.derived(name)
    if (value === undefined) throw new Unresolved({ kind: 'missing secret', name })
    return value
  }

  private hasKey(name: string): boolean {
    return (this.given(name) ?? this.derived(name)) !== undefined
  }

  /** If the recording did not see the key of its tokens, the replay shows whether the service's only JWT secret is it. */
  private derived(name: string): string | undefined {
    if (name !== UNKNOWN_SIGNING_KEY) return undefined
    const keys = Object.keys(this.serviceVariables).filter((variable) => /JWT.*(?:SECRET|KEY)/.test(variable))
    return keys.length === 1 ? this.serviceVariables[keys[0]!] : undefined
  }

  private sign(journey: Journey, { header, claims, key, keyEncoding }: TokenRecipe, resolve: Resolver): string {
    const startSeconds = Math.floor(startMsOf(journey) / 1000)
    const dated = mapValues(mapLeaves(claims, 'json', filling(resolve)), (value, claim) => {
      const isRelative = typeof value === 'number' && Math.abs(value) < MAX_RELATIVE_SECONDS
      if (!isRelative || !TIME_CLAIMS.has(claim)) return value
      return startSeconds + value + (value > 0 && claim !== 'iat' ? YEAR_SECONDS : 0)
    })
    return signJwt(header, dated, this.valueOf(journey, key, resolve), keyEncoding)
  }
}
