import type { IncomingMessage, ServerResponse } from 'node:http'
import { plural } from '../../../reports/text/words.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { keyIn } from '../../../runtime/tls/key-file.ts'
import { type Caller, callerWith } from '../../../runtime/http/policy.ts'
import { tokenIn } from '../auth/session-cookie.ts'
import { type Claims, readToken, signToken, type SignedClaims } from '../auth/tokens.ts'
import { UsedTokens } from '../auth/used-tokens.ts'
import type { PeerService } from '../../../runtime/host/services.ts'
import type { AnyRoute, HttpAnswer } from '../../../runtime/http/routes.ts'
import { Dropped } from '../../cluster/queue.ts'
import type { Accounts } from './accounts.ts'
import { loginPurpose, OPERATOR, SESSION, isKeyRequest } from './operator.ts'
import type { Attempts } from './attempts.ts'
import type { Audit } from './audit.ts'
import type { SearchMetrics } from '../metrics.ts'
import { PASSWORD_RIGHTS, policy } from './policy.ts'
import type { RequestLimits } from './request-limits.ts'
import { Unavailable } from '../files/lookup.ts'
import { NotStored } from '../files/not-stored.ts'
import type { Records } from './records.ts'

export const SESSION_SECONDS = 24 * 3_600

/** How often the login behind a long download, upload or event stream is checked again. */
const RECHECK_MS = 5_000

export interface Session {
  readonly token: string
  readonly caller: Caller
}

interface SessionOptions {
  readonly records: Records
  readonly accounts: Accounts
  readonly attempts: Attempts
  readonly requests: RequestLimits
  readonly audit: Audit
  readonly metrics: SearchMetrics
  readonly keyFile: string
  /** This node's URL. */
  readonly url: string
}

const GUEST = callerWith(policy, { id: '', name: 'guest', roles: ['guest'] })

/** Authenticates and authorizes every request. */
export class Sessions implements PeerService {
  private readonly records: Records
  private readonly admitted = new WeakMap<IncomingMessage, SignedClaims>()
  private readonly accounts: Accounts
  private readonly attempts: Attempts
  private readonly audit: Audit
  private readonly metrics: SearchMetrics
  private readonly keyFile: string
  readonly url: string
  private readonly requests: RequestLimits
  private readonly usedLinks = new UsedTokens()
  private knownKey: Uint8Array | undefined

  constructor({ records, accounts, attempts, requests, audit, metrics, keyFile, url }: SessionOptions) {
    this.records = records
    this.accounts = accounts
    this.attempts = attempts
    this.requests = requests
    this.audit = audit
    this.metrics = metrics
    this.keyFile = keyFile
    this.url = url
  }

  /** Creates the key file if it is missing, so that the operator can use it right away. */
  async start(): Promise<void> {
    this.knownKey = keyIn(this.keyFile)
  }

  receive(): void {}

  stop(): Promise<void> {
    return this.audit.close()
  }

  /**
   * Returns the caller, or the response that denies the request. A route without a right is for administrators only.
   */
  async admit(request: IncomingMessage, route: AnyRoute, response: ServerResponse): Promise<Caller | HttpAnswer> {
    const { right = 'internal:unnamed' } = route
    const token = tokenIn(request.headers)
    const claims = token === undefined ? undefined : await readToken(this.key, SESSION, token)
    const waitMs = this.requests.take(claims, request, route)
    if (waitMs > 0) {
      // Counted rather than audited, to avoid flooding the audit log.
      this.metrics.count('limitedRequests')
      return tooMany(
        `too many requests ${claims === undefined ? 'from this address' : `of ${claims.username}`}`,
        waitMs,
      )
    }
    this.audit.follow(request, route, response)
    try {
      // A client with an expired token must still be able to log in.
      const isBeginning = right === 'use:session' || right === 'use:login'
      const caller = token === undefined ? GUEST : ((await this.holderOf(claims)) ?? (isBeginning ? GUEST : undefined))
      if (caller === undefined) return unauthorized('the login is invalid or has expired: log in again')
      this.audit.attribute(response, caller.id === '' ? caller.name : caller.id)
      if (caller !== GUEST && !isKeyRequest(claims!)) this.watch(request, response, claims!)
      if (caller.may(right)) return PASSWORD_RIGHTS.has(right) ? await this.limited(request, caller) : caller
      return caller === GUEST
        ? unauthorized('log in first')
        : refused(403, `${caller.name} does not have permission to do this`)
    } catch (error) {
      // Counting a login attempt is a write, but the request itself has not begun.
      const isUnavailable = error instanceof Unavailable || error instanceof NotStored || error instanceof Dropped
      if (isUnavailable) return refused(503, error.message)
      throw error
    }
  }

  /** True only for the holder of the cluster key. An administrator's login is not enough. */
  async isSignedWithKey(request: IncomingMessage): Promise<boolean> {
    const token = tokenIn(request.headers)
    const claims = token === undefined ? undefined : await readToken(this.key, SESSION, token)
    return claims !== undefined && isKeyRequest(claims)
  }

  /** Whether the login that a request was admitted with is still valid. Throws if no quorum can say. */
  async isStillValid(request: IncomingMessage): Promise<boolean> {
    const claims = this.admitted.get(request)
    return claims === undefined || (claims.exp * 1_000 > Date.now() && (await this.holderOf(claims)) !== undefined)
  }

  /** Revokes the request's token on all nodes. */
  async logOut(request: IncomingMessage): Promise<void> {
    const claims = this.admitted.get(request)
    this.admitted.delete(request)
    if (claims !== undefined) await this.records.change<number>(`revoked/${claims.jti}`, () => claims.exp)
  }

  private watch(request: IncomingMessage, response: ServerResponse, claims: SignedClaims): void {
    this.admitted.set(request, claims)
    if (response.destroyed) return
    // A brief loss of quorum does not abort a transfer.
    const recheck = (): void =>
      void this.isStillValid(request).then(
        (isValid) => isValid || response.destroy(),
        () => undefined,
      )
    const timer = setInterval(recheck, RECHECK_MS).unref()
    response.once('close', () => clearInterval(timer))
  }

  private async limited({ socket }: IncomingMessage, caller: Caller): Promise<Caller | HttpAnswer> {
    const waitMs = await this.attempts.take(socket.remoteAddress ?? '')
    if (waitMs === 0) return caller
    this.metrics.count('refusedLogins')
    return tooMany('too many login attempts from this address', waitMs)
  }

  async logIn(name: string, password: string): Promise<Session | undefined> {
    const account = await this.accounts.identify(name, password)
    if (account === undefined) {
      this.metrics.count('refusedLogins')
      return undefined
    }
    const username = name.normalize('NFC')
    return this.begin({ sub: username, username, roles: [account.value.role], account: account.state })
  }

  /** Logs in with a single-use link that `petrel` created for this node. */
  async logInByLink(link: string): Promise<Session | undefined> {
    const claims = await readToken(this.key, loginPurpose(this.url), link)
    return claims !== undefined && this.usedLinks.isFirstUse(claims) ? this.begin(OPERATOR) : undefined
  }

  private async begin(claims: Claims): Promise<Session> {
    return { token: await signToken(this.key, SESSION, SESSION_SECONDS, claims), caller: callerOf(claims) }
  }

  /** Returns the token's holder, unless the token was revoked or the account has changed since it was issued. */
  private async holderOf(claims: SignedClaims | undefined): Promise<Caller | undefined> {
    if (claims === undefined) return undefined
    if (isKeyRequest(claims)) return callerOf(claims)
    const isOperator = claims.sub === OPERATOR.sub
    const [revoked, account] = await Promise.all([
      this.records.find(`revoked/${claims.jti}`),
      isOperator ? undefined : this.accounts.find(claims.username),
    ])
    if (revoked !== undefined) return undefined
    if (isOperator) return callerOf(claims)
    return account !== undefined && account.state === claims.account ? callerOf(claims) : undefined
  }

  private get key(): Uint8Array {
    return (this.knownKey ??= keyIn(this.keyFile))
  }
}

function callerOf({ sub, username, roles }: Claims): Caller {
  return callerWith(policy, { id: sub, name: username, roles })
}

function refused(status: number, error: string): HttpAnswer {
  return { status, body: { error }, headers: { 'cache-control': 'no-store' } }
}

function tooMany(message: string, waitMs: Millis): HttpAnswer {
  const seconds = Math.ceil(waitMs / 1_000)
  const answer = refused(429, `${message}: wait ${plural(seconds, 'second')}`)
  return { ...answer, headers: { ...answer.headers, 'retry-after': String(seconds) } }
}

function unauthorized(error: string): HttpAnswer {
  const answer = refused(401, error)
  return { ...answer, headers: { ...answer.headers, 'www-authenticate': 'Bearer' } }
}
