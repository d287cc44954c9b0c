/** The credential of a client's HTTP API, which it needs beyond loopback. */
import { createHash, timingSafeEqual } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { ANYBODY, type Caller } from '../../runtime/http/policy.ts'
import type { HttpAnswer } from '../../runtime/http/routes.ts'
import { keyIn, readKey } from '../../runtime/tls/key-file.ts'
import type { Fetch } from '../../runtime/tls/node-fetch.ts'
import type { Layout } from './layout.ts'

export const API_TOKEN_FILE = 'api.token'

/** The challenge makes a browser ask for the token, as a password. */
const UNAUTHORIZED: HttpAnswer = {
  status: 401,
  body: {
    error: `send the token in configuration/${API_TOKEN_FILE} as a bearer token, or as the password of any user`,
  },
  headers: { 'www-authenticate': 'Basic realm="petrel"' },
}

export function apiTokenFileOf({ configuration }: Layout): string {
  return join(configuration, API_TOKEN_FILE)
}

/** Reads the token, and creates it if it is missing. */
export function apiTokenOf(layout: Layout): string {
  return textOf(keyIn(apiTokenFileOf(layout)))
}

export function admitHolderOf(token: string): (request: IncomingMessage) => Promise<Caller | HttpAnswer> {
  const expected = digestOf(token)
  return async (request) => (timingSafeEqual(digestOf(credentialOf(request)), expected) ? ANYBODY : UNAUTHORIZED)
}

/** Returns a `fetch` that sends the directory's token, if it has one. */
export function apiFetch(layout: Layout): Fetch {
  const token = readKey(apiTokenFileOf(layout))
  if (token === undefined) return fetch
  return (url, options) => {
    const headers = new Headers(options?.headers)
    headers.set('authorization', `Bearer ${textOf(token)}`)
    return fetch(url, { ...options, headers })
  }
}

function credentialOf({ headers }: IncomingMessage): string {
  const [scheme = '', value = ''] = (headers.authorization ?? '').split(' ')
  if (scheme.toLowerCase() === 'bearer') return value
  const userAndPassword = Buffer.from(value, 'base64').toString()
  return userAndPassword.slice(userAndPassword.indexOf(':') + 1)
}

function textOf(token: Uint8Array): string {
  return Buffer.from(token).toString('base64url')
}

function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}
