import { createECDH, hkdfSync, KeyObject, webcrypto } from 'node:crypto'
import type { Millis } from '../../sim/machine/machine.ts'
import type { CertificateOptions, Signatory } from './certificate.ts'

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' }
/** The order of the P-256 curve. Private keys must be smaller. */
const ORDER = 0xffffffff_00000000_ffffffff_ffffffff_bce6faad_a7179e84_f3b9cac2_fc632551n
const PURPOSE = 'certificates of a petrel cluster'
/** Longer than the order, so that the modulo bias is negligible. */
const SEED_BYTES = 48

const DAY_MS: Millis = 86_400_000
const AUTHORITY_MS = 3_650 * DAY_MS
const NODE_MS = 90 * DAY_MS

/** Signs the certificates of a cluster's nodes. */
export interface Authority extends Signatory {
  /** The CA certificate, in PEM. */
  readonly certificate: string
}

/** Loads the certificate library on demand, since most commands do not need it. */
async function certificateOf(options: CertificateOptions): Promise<string> {
  return (await import('./certificate.ts')).certificateOf(options)
}

/** A certificate and its private key, in PEM. */
export interface Credentials {
  readonly cert: string
  readonly key: string
}

/**
 * Derives the certificate authority from the cluster key. Anyone with that key is an administrator anyway, and this
 * leaves only one secret to distribute and protect.
 */
export async function authorityOf(clusterKey: Uint8Array): Promise<Authority> {
  const secret = secretFrom(clusterKey)
  const pair = createECDH('prime256v1')
  pair.setPrivateKey(secret)
  const point = pair.getPublicKey()
  const [x, y, d] = [point.subarray(1, 33), point.subarray(33), secret].map((part) => part.toString('base64url'))
  const known = { kty: 'EC', crv: 'P-256', x: x!, y: y! }
  const publicKey = await webcrypto.subtle.importKey('jwk', known, ALGORITHM, true, ['verify'])
  const privateKey = await webcrypto.subtle.importKey('jwk', { ...known, d: d! }, ALGORITHM, false, ['sign'])
  // Include part of the public key, so that several clusters can be told apart in a trust store.
  const name = `Petrel cluster ${point.subarray(1, 5).toString('hex')}`
  const issuer = { name, publicKey, privateKey }
  return { ...issuer, certificate: await certificateOf({ name, publicKey, issuer, lastsMs: AUTHORITY_MS }) }
}

function secretFrom(clusterKey: Uint8Array): Buffer {
  const seed = Buffer.from(hkdfSync('sha256', clusterKey, '', PURPOSE, SEED_BYTES)).toString('hex')
  const scalar = (BigInt(`0x${seed}`) % (ORDER - 1n)) + 1n
  return Buffer.from(scalar.toString(16).padStart(64, '0'), 'hex')
}

/** Issues a new private key and a certificate for this name and these hosts. */
export async function certify(
  issuer: Authority,
  name: string,
  hosts: readonly string[],
  lastsMs: Millis = NODE_MS,
): Promise<Credentials> {
  const { publicKey, privateKey } = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify'])
  const cert = await certificateOf({ name, publicKey, issuer, hosts, lastsMs })
  return { cert, key: KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }).toString() }
}
