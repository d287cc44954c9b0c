import { UsageError } from '../../sim/validation/usage-error.ts'
import { parseListenAddress } from '../cluster/shared-options.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { ClientSession, type SessionOptions } from './client-session.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { aborted, listenForInterruption } from '../../runner/terminal/interruption.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { print } from '../../runner/terminal/output.ts'
import { addressTaken } from '../cluster/run-node.ts'
import { clientService } from '../cluster/client-service.ts'
import { isInsecure } from '../cluster/tls.ts'
import { isInsideContainer } from '../compose/inside.ts'
import { backupRoute } from './backup-over-http.ts'
import { DEFAULT_RETRY_MS } from '../compose/backup-requests.ts'
import { SystemNode } from '../../nodes/system/system-node.ts'
import { edgeOf, HTTP_SERVICE } from '../../runtime/http/routes-edge.ts'
import { readParameters } from '../cluster/configuration.ts'

interface PageOptions {
  readonly allowedHosts?: readonly string[]
  readonly insecure?: boolean
}

/** Serves the web page and HTTP API of a system's client until interrupted. Returns the exit code. */
export async function clientPage(
  options: SessionOptions,
  place: string,
  { allowedHosts = [], insecure = false }: PageOptions,
): Promise<number> {
  const listen = parseListenAddress('--http')(place)
  const { layout, system } = options
  const { name, definition } = system
  const member = new SystemNode(definition, { parameters: readParameters(layout, system) }, options.client)
  if (member.role.hasGateway !== true)
    throw new UsageError('no-page', `--http applies only to routes with servedBy: 'gateway', and ${name} has none.`)
  const edge = edgeOf(member.http()!)
  const interruption = listenForInterruption(['SIGINT', 'SIGTERM', 'SIGHUP'])
  // A backup lists every key, which the API otherwise does not. Only containers need this way to the host.
  const backupRoutes = isInsideContainer() ? [backupRoute(options, DEFAULT_RETRY_MS)] : []
  const { service, scheme, tokenFile, authorityFile } = clientService(
    { ...edge, routes: [...edge.routes, ...backupRoutes] },
    {
      layout,
      listen,
      allowedHosts,
      isInsecure: insecure || isInsecure(layout),
      isInContainer: isInsideContainer(),
    },
  )
  const session = await open({ ...options, services: { [HTTP_SERVICE]: service } }, listen)
  try {
    print(`${name} is at ${scheme}://${formatAddress(service.address!)}/ until Ctrl-C.`)
    if (tokenFile !== undefined) print(`Requests need the token in ${tokenFile}.`)
    if (authorityFile !== undefined) print(`Clients must trust the certificate in ${authorityFile}.`)
    await Promise.race([aborted(interruption.signal), session.ended])
  } finally {
    await session.close()
  }
  return interruption.signal.aborted ? ExitCode.pass : ExitCode.internal
}

async function open(options: SessionOptions, listen: Address): Promise<ClientSession> {
  try {
    return await ClientSession.open(options)
  } catch (error) {
    throw addressTaken(error, `Cannot serve the page at ${formatAddress(listen)}`)
  }
}
