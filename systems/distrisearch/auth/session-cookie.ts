import type { IncomingHttpHeaders } from 'node:http'

const NAME = 'petrel-session'
/** Hides the cookie from scripts, cross-site requests and unencrypted connections. */
const ATTRIBUTES = 'Path=/; HttpOnly; SameSite=Strict; Secure'

export function sessionCookie(token: string, seconds: number): string {
  return `${NAME}=${token}; Max-Age=${seconds}; ${ATTRIBUTES}`
}

export const NO_SESSION_COOKIE = sessionCookie('', 0)

/** Extracts a request's token from its `Authorization` header or its session cookie. */
export function tokenIn({ authorization, cookie = '' }: IncomingHttpHeaders): string | undefined {
  if (authorization !== undefined) return /^Bearer +(\S+)$/i.exec(authorization)?.[1] ?? ''
  const pairs = cookie.split(';').map((pair) => pair.trim())
  const own = pairs.find((pair) => pair.startsWith(`${NAME}=`))?.slice(NAME.length + 1)
  return own === '' ? undefined : own
}
