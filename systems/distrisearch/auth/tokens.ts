import { randomUUID } from 'node:crypto'
import { errors, jwtVerify, SignJWT } from 'jose'
import { z } from 'zod'

const ALGORITHM = 'HS256'
const ISSUER = 'petrel'
/** The allowed clock skew between hosts. */
const TOLERANCE_SECONDS = 30

/** The identity of a token's holder. */
export interface Claims {
  readonly sub: string
  readonly username: string
  readonly roles: readonly string[]
  /** The account's version when the token was issued. Any change to the account invalidates the token. */
  readonly account?: string | undefined
}

export interface SignedClaims extends Claims {
  readonly jti: string
  readonly iat: number
  readonly exp: number
}

const claimsSchema = z.object({
  sub: z.string(),
  username: z.string(),
  roles: z.array(z.string()),
  account: z.string().optional(),
  jti: z.string(),
  iat: z.number(),
  exp: z.number(),
})

/** Signs a JWT that is only valid for one purpose. */
export function signToken(key: Uint8Array, purpose: string, seconds: number, claims: Claims): Promise<string> {
  // Keep the fraction, so that `UsedTokens` can tell whether a token was signed before or after a restart.
  const now = Date.now() / 1_000
  return new SignJWT({ ...claims })
    .setProtectedHeader({ alg: ALGORITHM, typ: 'JWT' })
    .setIssuer(ISSUER)
    .setAudience(purpose)
    .setJti(randomUUID())
    .setIssuedAt(now)
    .setExpirationTime(Math.ceil(now + seconds))
    .sign(key)
}

/** Verifies a token. Undefined if it is forged, expired or meant for another purpose. */
export async function readToken(key: Uint8Array, purpose: string, token: string): Promise<SignedClaims | undefined> {
  try {
    const { payload } = await jwtVerify(token, key, {
      algorithms: [ALGORITHM],
      issuer: ISSUER,
      audience: purpose,
      clockTolerance: TOLERANCE_SECONDS,
      requiredClaims: ['exp', 'iat', 'jti', 'sub'],
    })
    return claimsSchema.safeParse(payload).data
  } catch (error) {
    if (error instanceof errors.JOSEError) return undefined
    throw error
  }
}
