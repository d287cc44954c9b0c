import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import type { Layout } from '../../systems/cluster/layout.ts'
import { nodesHere } from '../../systems/cluster/ring/node-files.ts'
import { ownKeyFile } from '../../systems/cluster/open-node.ts'
import { ownDirectory, ownUrl } from '../../systems/cluster/node-by-itself.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import { RingOperator } from '../../systems/cluster/ring/ring-operator.ts'
import type { OpenSystem, Shown } from '../../systems/cluster/system/system.ts'
import { clientCredentials } from '../../runtime/tls/node-fetch.ts'
import { readKey } from '../../runtime/tls/key-file.ts'
import { printable } from '../../systems/cluster/printable.ts'
import { knownClusterOf, withForeign } from '../../systems/cluster/other-cluster.ts'
import { exitingOnSignals } from '../../runner/terminal/interruption.ts'
import { backupWork, isOffline } from './backups.ts'
import { type DeadlineOptions, describeSilent, fetchUntil, runWithDeadline } from '../../systems/cluster/deadline.ts'
import { findSilentNodes, operatorFetch } from '../../systems/cluster/ring/ring-nodes.ts'
import { refuseContainers } from '../../systems/compose/published.ts'
import { isPublishedRing } from '../../systems/compose/ring-members.ts'
import { ContainerOperator } from './container-members.ts'
import { findTarget, urlsOf } from './ring-target.ts'

/** A leaving node first hands over its data, which can take a long time. */
const DEFAULT_TIMEOUT_MS = 120_000

interface RingClientOptions {
  readonly layout: Layout
  /** Whether the user named the directory. */
  readonly hasDirectory: boolean
  readonly timeout?: number | undefined
  readonly json: boolean
  readonly force: boolean
  readonly address?: Address | undefined
  /** The key for the node at `address`. No other key is used there, because it may belong to any cluster. */
  readonly keyFile?: string | undefined
}

/** Sends one request to a ring. */
export async function ringClient(
  system: OpenSystem,
  words: readonly string[],
  { layout, hasDirectory, timeout, json, force, address, keyFile: givenKeyFile }: RingClientOptions,
): Promise<number> {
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
  const backup = backupWork({ layout, system, client: '', timeoutMs: timeout, address, cluster }, words)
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
