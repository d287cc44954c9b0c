import type { Agent, RequestInit as Asked } from 'undici'
import { readKey } from './key-file.ts'
import { authorityOf, certify, type Credentials } from './authority.ts'
import { MEMBER, CLIENT } from './node-certificates.ts'

/** The subset of the global `fetch` used for requests to nodes. */
export type Fetch = (url: string, options?: RequestInit) => Promise<Response>

/**
 * Returns a `fetch` that trusts only this cluster's nodes, even if they present a custom certificate to other clients.
 * If the key file does not exist, it uses the system's trust store.
 */
export function clusterFetch(keyFile: string): Fetch {
  let agent: Promise<Agent> | undefined
  return async (url, options) => {
    // The global fetch cannot use a custom CA. Load undici on demand, since most commands do not need it.
    const undici = await import('undici')
    agent ??= connectOptions(keyFile).then((connect) => new undici.Agent({ connect }))
    // The casts are needed because the global types come from another version of undici.
    const asked = { ...options, dispatcher: await agent } as Asked
    return (await undici.fetch(url, asked)) as unknown as Response
  }
}

/** Whether a request failed because the node's certificate could not be verified. */
export function isCertificateError(error: unknown): boolean {
  const { code = '' } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException
  return /CERT|SIGNATURE|ISSUER/.test(code)
}

async function connectOptions(keyFile: string): Promise<Partial<ClientCredentials> & { readonly servername?: string }> {
  const key = readKey(keyFile)
  return key === undefined ? {} : { ...(await clientCredentials(key)), servername: MEMBER }
}

export interface ClientCredentials extends Credentials {
  readonly ca: string
}

/** A new client certificate, its private key and the cluster's CA certificate, in PEM. */
export async function clientCredentials(clusterKey: Uint8Array): Promise<ClientCredentials> {
  const authority = await authorityOf(clusterKey)
  return { ...(await certify(authority, CLIENT, [CLIENT])), ca: authority.certificate }
}
