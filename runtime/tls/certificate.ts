import { BitString, Integer, OctetString, Utf8String } from 'asn1js'
import { randomBytes, webcrypto, X509Certificate } from 'node:crypto'
import { isIP, isIPv4 } from 'node:net'
import { AttributeTypeAndValue, BasicConstraints, Certificate, Extension, ExtKeyUsage, GeneralName } from 'pkijs'
import { AuthorityKeyIdentifier, GeneralNames, id_AuthorityKeyIdentifier, id_BasicConstraints } from 'pkijs'
import { id_ExtKeyUsage, id_KeyUsage, id_SubjectAltName, id_SubjectKeyIdentifier } from 'pkijs'
import type { Millis } from '../../sim/machine/machine.ts'
import { ipv6Groups } from '../net/addresses/ipv6-groups.ts'

const COMMON_NAME = '2.5.4.3'
const SERVER_AUTHENTICATION = '1.3.6.1.5.5.7.3.1'
const CLIENT_AUTHENTICATION = '1.3.6.1.5.5.7.3.2'
/** The `keyUsage` bits, most significant first. */
const SIGNS_CERTIFICATES = 0b0000_0100
const SIGNS_HANDSHAKES = 0b1000_0000
const DNS_NAME = 2
const IP_ADDRESS = 7
/** Certificates are backdated by a day, to tolerate clock skew and wrong time zones. */
const BEFORE_MS = 86_400_000

/** A certificate issuer's name and key pair. */
export interface Signatory {
  readonly name: string
  readonly publicKey: webcrypto.CryptoKey
  readonly privateKey: webcrypto.CryptoKey
}

export interface CertificateOptions {
  readonly name: string
  readonly publicKey: webcrypto.CryptoKey
  readonly issuer: Signatory
  readonly lastsMs: Millis
  /** The subject's DNS names and IP addresses. Omit this to create a CA certificate. */
  readonly hosts?: readonly string[]
}

/** An X.509 certificate, in PEM. */
export async function certificateOf(options: CertificateOptions): Promise<string> {
  const { name, publicKey, issuer, lastsMs } = options
  const certificate = new Certificate({ version: 2, serialNumber: serialNumber() })
  certificate.subject.typesAndValues.push(commonName(name))
  certificate.issuer.typesAndValues.push(commonName(issuer.name))
  certificate.notBefore.value = new Date(Date.now() - BEFORE_MS)
  certificate.notAfter.value = new Date(Date.now() + lastsMs)
  certificate.extensions = await extensionsOf(options)
  await certificate.subjectPublicKeyInfo.importKey(publicKey)
  await certificate.sign(issuer.privateKey, 'SHA-256')
  return new X509Certificate(Buffer.from(certificate.toSchema().toBER())).toString()
}

/** Random, because browsers reject duplicate serial numbers from one CA. Clearing the top bit keeps it positive. */
function serialNumber(): Integer {
  const bytes = randomBytes(16)
  bytes[0] = (bytes[0]! & 0x3f) | 0x40
  return new Integer({ valueHex: new Uint8Array(bytes).buffer })
}

function commonName(name: string): AttributeTypeAndValue {
  return new AttributeTypeAndValue({ type: COMMON_NAME, value: new Utf8String({ value: name }) })
}

async function extensionsOf({ publicKey, issuer, hosts }: CertificateOptions): Promise<Extension[]> {
  const isAuthority = hosts === undefined
  const usage = new BitString({ valueHex: Uint8Array.of(isAuthority ? SIGNS_CERTIFICATES : SIGNS_HANDSHAKES).buffer })
  const issuerId = new OctetString({ valueHex: await keyIdOf(issuer.publicKey) })
  const all = [
    extension(id_KeyUsage, usage, true),
    extension(id_BasicConstraints, new BasicConstraints({ cA: isAuthority }).toSchema(), true),
    extension(id_SubjectKeyIdentifier, new OctetString({ valueHex: await keyIdOf(publicKey) })),
    extension(id_AuthorityKeyIdentifier, new AuthorityKeyIdentifier({ keyIdentifier: issuerId }).toSchema()),
  ]
  if (isAuthority) return all
  const purposes = new ExtKeyUsage({ keyPurposes: [SERVER_AUTHENTICATION, CLIENT_AUTHENTICATION] })
  return [
    ...all,
    extension(id_ExtKeyUsage, purposes.toSchema()),
    extension(id_SubjectAltName, new GeneralNames({ names: hosts.map(generalName) }).toSchema()),
  ]
}

function extension(extnID: string, value: { toBER(): ArrayBuffer }, critical = false): Extension {
  return new Extension({ extnID, critical, extnValue: value.toBER() })
}

async function keyIdOf(key: webcrypto.CryptoKey): Promise<ArrayBuffer> {
  return webcrypto.subtle.digest('SHA-1', await webcrypto.subtle.exportKey('raw', key))
}

function generalName(host: string): GeneralName {
  if (isIP(host) === 0) return new GeneralName({ type: DNS_NAME, value: host })
  return new GeneralName({ type: IP_ADDRESS, value: new OctetString({ valueHex: bytesOf(host) }) })
}

function bytesOf(address: string): ArrayBuffer {
  if (isIPv4(address)) return Uint8Array.from(address.split('.'), Number).buffer
  const groups = ipv6Groups(address).map((group) => group.padStart(4, '0'))
  return new Uint8Array(Buffer.from(groups.join(''), 'hex')).buffer
}
