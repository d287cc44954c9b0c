import { UsageError } from '../../sim/validation/usage-error.ts'
import { parseListenAddress } from '../cluster/shared-options.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { ClientSession, type SessionOptions } from './client-session.ts'
import { clientWeb } from './client-web.ts'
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
  const { client, name } = options.system
  if (client.web === undefined) throw new UsageError('no-page', `--http is not supported by the ${name} client.`)
  const interruption = listenForInterruption(['SIGINT', 'SIGTERM', 'SIGHUP'])
  // A backup lists every key, which the API otherwise does not. Only containers need this way to the host.
  const backupRoutes = isInsideContainer() ? [backupRoute(options, DEFAULT_RETRY_MS)] : []
  const { layout } = options
  const { service, scheme, tokenFile, authorityFile } = await clientService(
    clientWeb(client, client.web, backupRoutes),
    {
      layout,
      listen,
      allowedHosts,
      isInsecure: insecure || isInsecure(layout),
      isInContainer: isInsideContainer(),
    },
  )
  const session = await open({ ...options, services: { page: service } }, listen)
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
