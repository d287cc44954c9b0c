/** What a secure context holds: a program's own certificate, and the authorities that it trusts. */
import real, { type SecureContext, type SecureContextOptions } from 'node:tls'
import { type Certificate, certificateOf, certificatesIn, chainOf } from './certificates.ts'

export interface Credentials {
  /** What it presents, starting with its own certificate. Empty if it has none. */
  readonly chain: readonly Certificate[]
  /** Empty if it relies on the public authorities, which the simulation does not have. */
  readonly authorities: readonly Certificate[]
  readonly allowsPartialChain: boolean
}

export interface CredentialOptions extends SecureContextOptions {
  readonly secureContext?: SecureContext | undefined
}

const NONE: Credentials = { chain: [], authorities: [], allowsPartialChain: false }
const ofContexts = new WeakMap<object, Credentials>()

/** Node validates the options and creates the context. */
export function createSecureContext(options?: SecureContextOptions | null): SecureContext {
  const context = real.createSecureContext(options ?? undefined)
  const ownBytes = (context.context as { getCertificate(): Buffer | null }).getCertificate()
  const own = options?.pfx && ownBytes ? [certificateOf(ownBytes.toString('base64'))] : ownChainIn(options ?? {})
  ofContexts.set(context, credentialsWith(own, options ?? {}))
  return context
}

/** Throws Node's error if the key does not belong to the certificate. */
export function credentialsOf(options: CredentialOptions): Credentials {
  if (options.secureContext) return ofContexts.get(options.secureContext) ?? NONE
  if (options.pfx) return ofContexts.get(createSecureContext(options))!
  const own = ownChainIn(options)
  if (own.length > 0) checkKey(own[0]!, options)
  return credentialsWith(own, options)
}

function ownChainIn({ cert, key }: SecureContextOptions): readonly Certificate[] {
  return key ? certificatesIn(cert) : []
}

function credentialsWith(own: readonly Certificate[], options: SecureContextOptions): Credentials {
  const authorities = certificatesIn(options.ca)
  // OpenSSL completes a lone certificate with the issuers that it trusts itself.
  const chain = own.length === 1 ? chainOf(own[0]!, authorities) : own
  return { chain, authorities, allowsPartialChain: options.allowPartialTrustChain === true }
}

/** The key that last matched each certificate. A real context is too slow to create for each connection. */
const checkedKeys = new WeakMap<Certificate, unknown>()

function checkKey(certificate: Certificate, { cert, key, passphrase }: SecureContextOptions): void {
  if (checkedKeys.get(certificate) === key) return
  real.createSecureContext({ cert, key, passphrase, ca: cert })
  checkedKeys.set(certificate, key)
}
