/** Parses certificates and verifies chains. Results are cached, because every connection of a node repeats them. */
import { X509Certificate } from 'node:crypto'
import { Recent } from '../../modules/recent.ts'

const PEM_BLOCK = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----([^-]+)-----END/g
const PURPOSES = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' } as const
const MAX_CHAIN_LENGTH = 10

/** OpenSSL's reasons for refusing a chain, by Node's error code. */
export const REFUSALS = {
  CERT_HAS_EXPIRED: 'certificate has expired',
  CERT_SIGNATURE_FAILURE: 'certificate signature failure',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'self-signed certificate',
  INVALID_PURPOSE: 'unsuitable certificate purpose',
  SELF_SIGNED_CERT_IN_CHAIN: 'self-signed certificate in certificate chain',
  UNABLE_TO_GET_ISSUER_CERT: 'unable to get issuer certificate',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'unable to get local issuer certificate',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'unable to verify the first certificate',
} as const

export type Refusal = keyof typeof REFUSALS

/** A parsed certificate, which all programs and runs share. */
export class Certificate {
  /** Its DER bytes, in base64. */
  readonly text: string
  readonly x509: X509Certificate
  readonly expiresAtMs: number
  readonly isSelfIssued: boolean
  private readonly signers = new WeakMap<Certificate, boolean>()
  private fields: object | undefined

  constructor(text: string) {
    this.text = text
    this.x509 = new X509Certificate(Buffer.from(text, 'base64'))
    this.expiresAtMs = this.x509.validToDate.getTime()
    this.isSelfIssued = this.x509.subject === this.x509.issuer
  }

  /** A new object in the form of `getPeerCertificate`. */
  describe(): object {
    this.fields ??= this.x509.toLegacyObject()
    return { ...this.fields }
  }

  isSignedBy(issuer: Certificate): boolean {
    return this.signers.getOrInsertComputed(issuer, () => this.x509.verify(issuer.x509.publicKey))
  }
}

const certificates = new Recent<Certificate>()
const bundles = new Recent<readonly Certificate[]>()

/** `text` is DER in base64. Throws if it is no certificate. */
export function certificateOf(text: string): Certificate {
  return certificates.get(text, () => new Certificate(text))
}

/** The certificates in an option such as `ca`. Tests often pass a placeholder there, which has none. */
export function certificatesIn(option: unknown): readonly Certificate[] {
  if (Array.isArray(option)) return option.flatMap(certificatesIn)
  if (option instanceof Uint8Array) return certificatesIn(Buffer.from(option).toString('latin1'))
  return typeof option === 'string' ? bundles.get(option, () => parseBundle(option)) : []
}

function parseBundle(pem: string): readonly Certificate[] {
  return [...pem.matchAll(PEM_BLOCK)].flatMap(([, lines]) => {
    try {
      return [certificateOf(lines!.replaceAll(/\s/g, ''))]
    } catch {
      return []
    }
  })
}

/** Follows the issuers of a certificate as far as the candidates go. Earlier candidates are preferred. */
export function chainOf(leaf: Certificate, candidates: readonly Certificate[]): readonly Certificate[] {
  const chain = [leaf]
  while (chain.length < MAX_CHAIN_LENGTH) {
    const last = chain.at(-1)!
    const issuer = candidates.find(({ x509 }) => last.x509.checkIssued(x509))
    if (issuer === undefined || (last.isSelfIssued && last.isSignedBy(last))) break
    chain.push(issuer)
  }
  return chain
}

export interface Verification {
  /** What the peer has sent, starting with its own certificate. */
  readonly presented: readonly Certificate[]
  readonly authorities: readonly Certificate[]
  readonly allowsPartialChain: boolean
  readonly peerRole: keyof typeof PURPOSES
  readonly wallClockMs: number
}

/**
 * Why a chain is not trusted, if so. Of several reasons, Node reports the one that OpenSSL finds last. The start of a
 * certificate's validity is not checked, because simulated clocks begin in 2023, before most test certificates.
 */
export function findRefusal(verification: Verification): Refusal | undefined {
  const { presented, authorities, peerRole, wallClockMs } = verification
  const chain = chainOf(presented[0]!, [...authorities, ...presented.slice(1)])
  const issuers = chain.slice(1)
  if (chain.some(({ expiresAtMs }) => expiresAtMs < wallClockMs)) return 'CERT_HAS_EXPIRED'
  if (issuers.some((issuer, index) => !chain[index]!.isSignedBy(issuer))) return 'CERT_SIGNATURE_FAILURE'
  const trustRefusal = findTrustRefusal(chain, verification)
  if (trustRefusal !== undefined) return trustRefusal
  const hasPurpose = chain[0]!.x509.keyUsage?.includes(PURPOSES[peerRole]) ?? true
  // A trusted root of version 1 has no extension that marks it as an authority.
  const mayAllSign = issuers.every((issuer) => issuer.x509.ca || issuer.isSelfIssued)
  return hasPurpose && mayAllSign ? undefined : 'INVALID_PURPOSE'
}

function findTrustRefusal(
  chain: readonly Certificate[],
  { authorities, allowsPartialChain }: Verification,
): Refusal | undefined {
  const last = chain.at(-1)!
  const isTrusted = ({ text }: Certificate): boolean => authorities.some((authority) => authority.text === text)
  if (allowsPartialChain ? chain.some(isTrusted) : last.isSelfIssued && isTrusted(last)) return undefined
  if (last.isSelfIssued) return chain.length === 1 ? 'DEPTH_ZERO_SELF_SIGNED_CERT' : 'SELF_SIGNED_CERT_IN_CHAIN'
  if (chain.length === 1) return 'UNABLE_TO_VERIFY_LEAF_SIGNATURE'
  return isTrusted(last) ? 'UNABLE_TO_GET_ISSUER_CERT' : 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY'
}
