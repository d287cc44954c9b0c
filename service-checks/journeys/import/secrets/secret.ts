import type { KeyEncoding } from '../../format/journey.ts'

export interface Secret {
  readonly name: string
  readonly value: string
  readonly isPassword: boolean
  /** Undefined for a variable of the environment, and for a token that is always signed again. */
  readonly standIn?: string | undefined
  /** Set for a JSON Web Token that is signed again. */
  readonly signedWith?: SigningKey | undefined
  /** Set for the signature of a cookie. */
  readonly signs?: { readonly text: string; readonly key: Secret } | undefined
}

export interface SigningKey {
  readonly secret: Secret
  readonly encoding?: KeyEncoding | undefined
}

/** Where a secret is replaced. A short or common value occurs by coincidence too, which must not change. */
export type Reach = 'anywhere' | 'as a word' | 'where named'

export interface ReplacedSecret extends Secret {
  readonly reach: Reach
}

/** The project's committed files. What they hold is no secret of the recording. */
export interface CommittedSource {
  /** Those of the values that a file has as whole words. */
  having(values: readonly string[]): ReadonlySet<string>
  /** The strings that may be keys, such as the default in `process.env.JWT_SECRET ?? 'development'`. */
  keys(): readonly string[]
}

/** Numbers the secrets of each kind in the order in which they are found. */
export class SecretNames {
  private readonly counts = new Map<string, number>()

  next(prefix: string): string {
    this.counts.set(prefix, (this.counts.get(prefix) ?? 0) + 1)
    return `${prefix}_${this.counts.get(prefix)}`
  }
}
