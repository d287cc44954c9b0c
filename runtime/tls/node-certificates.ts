import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls'
import { keyIn } from './key-file.ts'
import { addressOfUrl } from '../net/addresses/node-url.ts'
import { authorityOf, certify } from './authority.ts'

/** The SNI name that selects a node's cluster certificate, even if clients get a custom one. */
export const MEMBER = 'member.petrel.internal'

/** The name on the certificates of HTTP clients. No node is accepted under it. */
export const CLIENT = 'client.petrel.internal'

/** Paths of PEM files with a certificate chain and its private key. */
export interface CertificateFiles {
  readonly cert: string
  readonly key: string
}

export interface CertificateOptions {
  /** The node's name and public address. */
  readonly url: string
  /** The cluster key file, which is created if it is missing. */
  readonly keyFile: string
  /** Further names and addresses by which clients reach the node. */
  readonly otherNames?: readonly string[]
  /** A custom certificate to present to clients instead of the cluster's. */
  readonly forClients?: CertificateFiles | undefined
}

/** The TLS contexts that a node presents to peers and to clients. Both trust only the cluster's CA. */
export interface NodeCertificates {
  readonly toMembers: SecureContext
  readonly toClients: SecureContextOptions
}

export async function nodeCertificates(options: CertificateOptions): Promise<NodeCertificates> {
  const { url, keyFile, otherNames = [], forClients } = options
  const authority = await authorityOf(keyIn(keyFile))
  const ca = authority.certificate
  const own = { ...(await certify(authority, url, hostsOf(url, otherNames))), ca }
  return {
    toMembers: createSecureContext(own),
    toClients: forClients === undefined ? own : { ...readCertificate(forClients), ca },
  }
}

/** Throws if a file is unreadable or the key does not match the certificate. */
export function readCertificate({ cert, key }: CertificateFiles): Pick<SecureContextOptions, 'cert' | 'key'> {
  const read = { cert: readFileSync(cert), key: readFileSync(key) }
  createSecureContext(read)
  return read
}

/** The host names and addresses that a custom certificate is for. */
export function namesIn({ cert }: CertificateFiles): readonly string[] {
  const { subjectAltName = '' } = new X509Certificate(readFileSync(cert))
  return Array.from(subjectAltName.matchAll(/(?:^|, )(?:DNS|IP Address):([^,]+)/g), ([, name]) => name!)
}

/** Returns the names by which local and remote clients may address the node. */
function hostsOf(url: string, otherNames: readonly string[]): readonly string[] {
  const own = hostname()
  const names = [addressOfUrl(url)?.host ?? 'localhost', 'localhost', '127.0.0.1', '::1', MEMBER, ...otherNames]
  return [...new Set(/^[A-Za-z0-9.-]+$/.test(own) ? [...names, own] : names)]
}
