import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { exitingOnSignals } from '../../runner/terminal/interruption.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import { readKey } from '../../runtime/tls/key-file.ts'
import { clientCredentials } from '../../runtime/tls/node-fetch.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { type DeadlineOptions, describeSilent, fetchUntil, runWithDeadline } from '../cluster/deadline.ts'
import type { Layout } from '../cluster/layout.ts'
import { knownClusterOf, withForeign } from '../cluster/other-cluster.ts'
import { printable } from '../cluster/printable.ts'
import type { ClientCall } from '../cluster/system/membership.ts'
import type { Shown } from '../cluster/system/shown.ts'
import { isOffline } from '../compose/backup-requests.ts'
import { isInsideContainer } from '../compose/inside.ts'
import { refuseContainers } from '../compose/published.ts'
import { ringBackupWork } from './backups.ts'
import { isPublishedRing } from './compose-members.ts'
import { publishesEveryNode } from './compose-plan.ts'
import { ContainerOperator } from './container-members.ts'
import { ownDirectory, ownUrl } from './node-by-itself.ts'
import { nodesHere } from './node-files.ts'
import { ownKeyFile } from './open-node.ts'
import { findSilentNodes, operatorFetch } from './ring-nodes.ts'
import { RingOperator } from './ring-operator.ts'
import { findTarget, urlsOf } from './ring-target.ts'
import type { OpenSystem } from './system.ts'

/** A leaving node first hands over its data, which can take a long time. */
const DEFAULT_TIMEOUT_MS = 120_000

const MEMBER_REQUESTS: ReadonlySet<string> = new Set(['add', 'remove', 'replace'])

/** Sends one request to a ring. */
export async function ringClient(
  layout: Layout,
  system: OpenSystem,
  { words, options: flags, address }: ClientCall,
): Promise<number> {
  // No other key than the given one is used at `address`, because that node may belong to any cluster.
  const { timeout, json = false, force = false, key: givenKeyFile } = flags
  const hasDirectory = flags.directory !== undefined
  if (isInsideContainer() && MEMBER_REQUESTS.has(words[0] ?? '') && publishesEveryNode(system))
    warn('A container cannot change compose.yaml. For that, run this command on the host, without docker compose.')
  if (givenKeyFile !== undefined && readKey(givenKeyFile) === undefined)
    throw new UsageError('no-key', `--key ${givenKeyFile}: there is no such file.`)
  const known = isOffline(words) ? undefined : knownClusterOf(layout)
  // The address of `add` and `replace` is that of the new node.
  const isContacted = address !== undefined && words[0] !== 'add' && words[0] !== 'replace'
  const contact = isContacted ? nodeUrl(address, system.scheme) : undefined
  // An address without a directory may be that of any cluster, whatever is in the default directory.
  const cluster = contact === undefined || hasDirectory ? known : undefined
  const diagnose: DeadlineOptions['diagnose'] = async (withinMs, ended) => {
    if (isOffline(words)) return undefined
    if (contact !== undefined) return `${contact} has not finished the request`
    const [urls, keyFile] = nodesToAsk(layout, system)
    const silent = await findSilentNodes(fetchUntil(operatorFetch(system, keyFile, known), ended), urls, withinMs)
    const nodes = nodesHere(layout, system)
    const names = new Map(nodes.map(({ url, node }) => [url, node]))
    // Without a gateway, each container also has a published address.
    if (system.hasRoles !== true) for (const [index, { node }] of nodes.entries()) names.set(urls[index]!, node)
    return describeSilent([...new Set(silent.map((url) => names.get(url) ?? url))])
  }
  const finish = async (work: (deadline: AbortSignal) => Promise<Shown>): Promise<number> => {
    const isEndless = system.client?.isEndless?.(words) === true
    const shown = await exitingOnSignals(() =>
      isEndless
        ? work(new AbortController().signal)
        : runWithDeadline({ timeoutMs: timeout, diagnose, say: warn }, work),
    )
    return show(withForeign(shown, known, words[0] === 'status'), words, json)
  }
  const backup = ringBackupWork({ layout, system, timeoutMs: timeout, address, cluster }, words)
  if (typeof backup === 'string') throw new UsageError('bad-request', backup)
  if (backup !== undefined) return finish(backup)
  const wantsCertificate = system.access === undefined && words.join(' ') === 'certificate'
  const own = wantsCertificate
    ? () => clientCertificate(layout)
    : system.client?.workOf(words, (result) => show(withForeign(result, known), words, json))
  if (own !== undefined && contact === undefined)
    return finish((deadline) => own(...nodesToAsk(layout, system), cluster, deadline))
  // Without accounts, the key only issues a certificate, which any node may see.
  const keyForContact = system.access === undefined ? layout.keyFile : givenKeyFile
  if (own !== undefined) return finish((deadline) => own([contact!], keyForContact, cluster, deadline))

  const wish = { layout, hasDirectory, keyFile: givenKeyFile, timeout }
  const { isOfDirectory, keyFile } = await findTarget(system, contact, wish)
  const isInContainers = isOfDirectory && isPublishedRing(layout, system)
  if (isOfDirectory && !isInContainers)
    refuseContainers(layout, ['exec', 'n1', 'petrel', 'client', system.name, ...words])
  return finish((signal) => {
    const fetch = operatorFetch(system, keyFile, isOfDirectory ? known : undefined)
    const patienceMs = timeout ?? DEFAULT_TIMEOUT_MS
    const options = { signal, layout, system, fetch, contact, isOfDirectory, patienceMs, force, say: warn }
    const operator = isInContainers ? new ContainerOperator(options) : new RingOperator(options)
    return workOf(system, layout, words, operator, address)
  })
}

function show({ outcome, text: raw, warning, document }: Shown, words: readonly string[], json: boolean): number {
  const text = raw.split('\n').map(printable).join('\n')
  if (warning !== undefined && !json) warn(warning.split('\n').map(printable).join('\n'))
  if (json) printJson({ schema: 1, command: 'client', request: words, outcome, ...document })
  else if (text === '') return ExitCode.pass
  else if (outcome === 'yes' || words[0] === 'status') print(text)
  else process.stderr.write(`${text}\n`)
  const codes = { yes: ExitCode.pass, no: ExitCode.violated, unknown: ExitCode.unknown, failed: ExitCode.unavailable }
  return codes[outcome]
}

/** One PEM file with everything an HTTP client needs to connect to a cluster that requires certificates. */
async function clientCertificate({ keyFile, directory }: Layout): Promise<Shown> {
  const clusterKey = readKey(keyFile)
  if (clusterKey === undefined)
    throw new UsageError('no-tls', `${directory} was not set up with --tls, so clients need no certificate.`)
  const { key, cert, ca } = await clientCredentials(clusterKey)
  return { outcome: 'yes', text: [key, cert, ca].map((pem) => pem.trim()).join('\n'), document: { key, cert, ca } }
}

/** The nodes of the local cluster, or else a standalone node. The key is never sent to any other node. */
function nodesToAsk(layout: Layout, system: OpenSystem): [urls: readonly string[], keyFile: string] {
  const urls = urlsOf(layout, system)
  return urls.length > 0 ? [urls, layout.keyFile] : [[ownUrl(system)], ownKeyFile(ownDirectory(system))]
}

function workOf(
  system: OpenSystem,
  layout: Layout,
  words: readonly string[],
  operator: RingOperator | ContainerOperator,
  address?: Address,
): Promise<Shown> {
  const [action, name] = words
  if (words.length <= 2) {
    if (action === 'status' && name === undefined) return operator.status()
    if (action === 'add') return operator.add(name, address)
    if (action === 'remove' && name !== undefined) return operator.remove(name)
    if (action === 'replace' && name !== undefined) return operator.replace(name, address)
  }
  const { client } = system
  const [[url]] = nodesToAsk(layout, system)
  const keys = ` Read and write keys over HTTP: curl -d '{"type":"GET","key":"bird"}' ${url}. Back them up with backup FILE.`
  throw new UsageError(
    'bad-request',
    `Usage: petrel client ${system.name} ${client === undefined ? '' : `${client.help}; or `}status, add [NODE], remove NODE or replace NODE.${system.access === undefined ? keys : ''}`,
  )
}
