import type { SignedClaims } from './tokens.ts'

/** Accepts each token once. Tokens signed before this process started count as used, because they may have been. */
export class UsedTokens {
  private readonly sinceMs = Date.now()
  private readonly used = new Map<string, number>()

  isFirstUse({ jti, iat, exp }: SignedClaims): boolean {
    const nowMs = Date.now()
    // Keep expired tokens for longer than the allowed clock skew.
    for (const [id, untilMs] of this.used) if (untilMs + 60_000 < nowMs) this.used.delete(id)
    if (iat * 1_000 < this.sinceMs || this.used.has(jti)) return false
    this.used.set(jti, exp * 1_000)
    return true
  }
}
