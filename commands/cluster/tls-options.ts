import { resolve } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { ServerWishes } from '../../systems/cluster/system/options.ts'
import { readCertificate } from '../../runtime/tls/node-certificates.ts'
import { parseListenAddress } from '../../systems/cluster/shared-options.ts'
import { isIoError } from '../../runtime/disk/io-error.ts'

export interface TlsOptions {
  /** The certificate file presented to clients. `tlsKey` is its private key file. */
  readonly tlsCert?: string
  readonly tlsKey?: string
  /** An additional address that serves only clients. */
  readonly clientListen?: string
}

/** Validates the TLS flags and converts them to server options. */
export function tlsWishes({
  tlsCert,
  tlsKey,
  clientListen,
}: TlsOptions): Pick<ServerWishes, 'certificate' | 'clientListen'> {
  return {
    ...(tlsCert === undefined && tlsKey === undefined ? {} : { certificate: certificateIn(tlsCert, tlsKey) }),
    ...(clientListen === undefined ? {} : { clientListen: parseListenAddress('--client-listen')(clientListen) }),
  }
}

function certificateIn(cert?: string, key?: string): NonNullable<ServerWishes['certificate']> {
  if (cert === undefined || key === undefined) {
    throw new UsageError('half-certificate', 'Give both --tls-cert and --tls-key: a certificate and its private key.')
  }
  const files = { cert: resolve(cert), key: resolve(key) }
  try {
    readCertificate(files)
  } catch (error) {
    if (isIoError(error)) throw error
    const { message } = error as Error
    throw new UsageError('bad-certificate', `--tls-cert ${cert} and --tls-key ${key} can't be used (${message}).`)
  }
  return files
}
