/** Where a system's routes are served, and what a client needs to use them. */
import type { NodeId } from '../../../sim/machine/machine.ts'
import { DIRECTORY } from '../site/files.ts'
import type { Endpoint } from '../site/http.ts'
import type { Site } from '../site/site.ts'

export const GATEWAY_PORT = 8080

export interface ApiPlace {
  readonly host: NodeId
  /** The node on that host. Undefined for a gateway. */
  readonly node: NodeId | undefined
  readonly usesTls: boolean
  readonly directory?: string
}

/** Reads the port, the token and the certificate from the host's configuration, as the manual tells a user to. */
export function endpointAt(site: Site, { host, node, usesTls, directory = DIRECTORY }: ApiPlace): Endpoint {
  const read = (name: string): string | undefined => site.readText(host, `${directory}/configuration/${name}`)
  const address = node && (JSON.parse(read(`${node}.json`) ?? '{}') as { readonly http?: string }).http
  const port = address === undefined ? GATEWAY_PORT : Number(address.split(':').at(-1))
  if (!usesTls) return { host, port }
  const authorization = `Bearer ${read('api.token')?.trim()}`
  return { host, port, tls: { ca: read('authority.pem') ?? [] }, headers: { authorization } }
}
