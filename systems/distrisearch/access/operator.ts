import { keyIn, readKey } from '../../../runtime/tls/key-file.ts'
import { type Claims, signToken, type SignedClaims } from '../auth/tokens.ts'
import { clusterFetch } from '../../../runtime/tls/node-fetch.ts'
import type { SystemAccess } from '../../ring/system.ts'

/** The purpose (JWT audience) of session tokens. */
export const SESSION = 'session'
/** The response header in which a node gives its own URL. Behind a published port, clients use another. */
export const NODE_HEADER = 'petrel-node'

export function loginPurpose(url: string): string {
  return `login at ${url}`
}

/** The identity of anyone who holds the cluster key. `.operator` is not a valid account name. */
export const OPERATOR: Claims = { sub: '.operator', username: 'operator', roles: ['admin'] }

const REQUEST_SECONDS = 60
const LINK_SECONDS = 15 * 60

/** True for a token that the key holder signed for a single request. It is valid even without a quorum. */
export function isKeyRequest({ sub, iat, exp }: SignedClaims): boolean {
  return sub === OPERATOR.sub && exp - iat <= REQUEST_SECONDS + 1
}

async function headers(keyFile: string): Promise<Readonly<Record<string, string>>> {
  const key = readKey(keyFile)
  if (key === undefined) return {}
  return { authorization: `Bearer ${await signToken(key, SESSION, REQUEST_SECONDS, OPERATOR)}` }
}

/** A link to `url` that only the node with the URL `node` accepts. */
export async function createLoginLink(keyFile: string, url: string, node = url): Promise<string> {
  return `${url}/#login=${await signToken(keyIn(keyFile), loginPurpose(node), LINK_SECONDS, OPERATOR)}`
}

/** Operator access for the `petrel` command, based on the cluster key. */
export const searchAccess: SystemAccess = {
  headers,
  fetch: (keyFile) => {
    const ask = clusterFetch(keyFile)
    return async (url, options) =>
      ask(url, {
        ...options,
        headers: { ...(options?.headers as Record<string, string> | undefined), ...(await headers(keyFile)) },
      })
  },
  loginLink: createLoginLink,
}
