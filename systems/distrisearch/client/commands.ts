import { statSync } from 'node:fs'
import { basename } from 'node:path'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { duration, plural, sizeInWords } from '../../../reports/text/words.ts'
import { readKey } from '../../../runtime/tls/key-file.ts'
import { authorityOf } from '../../../runtime/tls/authority.ts'
import type { OpenSystemClient } from '../../ring/system.ts'
import type { Shown } from '../../cluster/system/shown.ts'
import type { FileProblem } from '../agent/problems.ts'
import { pathProblem, resourceId } from '../files/resource-id.ts'
import { PARAMETERS, searchOf } from '../http/search-query.ts'
import type { ListedNode, ShownFile, ShownHit } from '../http/shown.ts'
import { ACCOUNT_HELP, accountWork, type Work } from './account-commands.ts'
import { checkpointWork, CHECKPOINT_HELP } from './checkpoint-commands.ts'
import { NodeClient, NotDone } from './node-client.ts'
import { download, upload, type UploadOptions } from './transfer.ts'
import { printable } from '../../cluster/printable.ts'
import { consistencyOf, BAD_CONSISTENCY } from '../http/request-options.ts'
import { splitOptions } from './options.ts'
import { markAsUnknown } from '../../cluster/attempt.ts'
import { pathExists } from '../../../runtime/disk/io-error.ts'

export const searchClient: OpenSystemClient = {
  help: `search WORDS [type=pdf] [folder=FOLDER] [limit=50], get NODE/PATH [FILE], put FILE [PATH] [overwrite=true], delete NODE/PATH, nodes, problems, ${CHECKPOINT_HELP}, authority, ${ACCOUNT_HELP}`,
  workOf: (words, report) => {
    const work = checkpointWork(words, report) ?? workOf(words)
    return work === undefined
      ? undefined
      : (urls, keyFile, cluster, deadline) => runWork(work, new NodeClient(urls, keyFile, cluster, deadline))
  },
  isEndless: ([action, ...words]) =>
    action === 'checkpoint' && splitOptions(words, ['every']).options.every !== undefined,
}

async function runWork(work: Work, client: NodeClient): Promise<Shown> {
  try {
    return await work(client)
  } catch (error) {
    const isCutOff =
      client.deadline?.aborted === true && (error instanceof NotDone || (error as Error).name === 'AbortError')
    const shown = shownReason(isCutOff ? new NotDone('no answer in time') : error)
    return client.mayHaveWritten ? markAsUnknown(shown) : shown
  }
}

function workOf([action, ...words]: readonly string[]): Work | undefined {
  if (action === 'search' && words.length > 0) return search(words)
  const {
    rest,
    options: { consistency, overwrite = 'false' },
  } = splitOptions(words, action === 'put' ? ['consistency', 'overwrite'] : ['consistency'])
  if (overwrite !== 'true' && overwrite !== 'false')
    throw new UsageError('bad-request', 'overwrite must be true or false.')
  if (consistencyOf(consistency) === undefined) throw new UsageError('bad-request', `${BAD_CONSISTENCY}.`)
  const [first, second = ''] = rest
  const isFew = rest.length <= 2

  if (action === 'get' && first !== undefined && isFew) return get(first, second, consistency)
  if (action === 'put' && first !== undefined && isFew)
    return put(first, second === '' ? basename(first) : second, { consistency, overwrite: overwrite === 'true' })
  if (action === 'delete' && first !== undefined && rest.length === 1) return remove(first, consistency)
  if (action === 'authority' && rest.length === 0) return authority
  if (action === 'problems' && rest.length === 0) return problems
  return action === 'nodes' && rest.length === 0 ? nodes : accountWork([action ?? '', ...rest])
}

function shownReason(error: unknown): Shown {
  if (!(error instanceof NotDone)) throw error
  const { outcome, message: reason } = error
  return { outcome, text: outcome === 'failed' ? `not done: ${reason}` : reason, document: { reason } }
}

/** Arguments such as `type=pdf` are filters, as in the HTTP API. The rest are search terms. */
function search(words: readonly string[]): Work {
  const isFilter = (word: string): boolean => word.includes('=') && PARAMETERS.has(word.slice(0, word.indexOf('=')))
  const filters = words.filter(isFilter).map((word) => word.split(/=(.*)/s).slice(0, 2) as [string, string])
  const given = { q: words.filter((word) => !isFilter(word)).join(' '), ...Object.fromEntries(filters) }
  const request = searchOf(given)
  if (typeof request === 'string') throw new UsageError('bad-request', `${request}.`)
  const query = new URLSearchParams(given)
  return async (client) => {
    const found = await client.json<SearchResult>(`/api/search?${query}`)
    const { hits, isWhole } = found
    const lines = hits.flatMap(({ node, path, sizeBytes, snippet, problem }) => [
      `${node}/${path}  (${sizeInWords(sizeBytes)})`,
      `    ${snippet}${problem === undefined ? '' : ` [${problem}]`}`,
    ])
    if (hits.length === 0) lines.push('nothing was found')
    if (!isWhole) lines.push(`(${whyIncomplete(found)})`)
    const withoutHits = isWhole ? 'no' : 'unknown'
    return {
      outcome: hits.length > 0 ? 'yes' : withoutHits,
      text: lines.map(printable).join('\n'),
      document: { ...found },
    }
  }
}

interface SearchResult {
  readonly hits: readonly ShownHit[]
  readonly unanswered: readonly string[]
  readonly isWhole: boolean
  readonly hasUnsearchedText?: boolean
}

function whyIncomplete({ unanswered, hasUnsearchedText = false }: SearchResult): string {
  const reasons = ['results may be incomplete or out of date']
  if (unanswered.length > 0) reasons.push(`unavailable: ${unanswered.join(', ')}`)
  if (hasUnsearchedText) reasons.push('some files are only partly searchable, and the command problems lists them')
  return reasons.join('; ')
}

/** Converts NODE/PATH, as printed by `search`, to a resource id. */
function idOf(fileName: string): string {
  const [node = '', path = ''] = fileName.split(/\/(.*)/s)
  if (node === '' || pathProblem(path) !== undefined) {
    throw new UsageError(
      'bad-file',
      `${fileName} is not a valid file name. Use NODE/PATH, as shown by petrel client distrisearch search.`,
    )
  }
  return resourceId({ node, path })
}

/** Downloads a file, by default under its own name. */
function get(fileName: string, localPath: string, consistency?: string): Work {
  const id = idOf(fileName)
  const target = localPath === '' ? basename(fileName) : localPath
  if (target !== '-' && pathExists(target)) {
    throw new UsageError('file-exists', `${target} already exists. Choose another output file.`)
  }
  return async (client) => {
    await download(client, id, target, consistency)
    // Print nothing else if the content went to standard output.
    return { outcome: 'yes', text: target === '-' ? '' : target, document: { id, file: target } }
  }
}

function put(localPath: string, path: string, options: UploadOptions): Work {
  const problem = pathProblem(path)
  if (problem !== undefined) throw new UsageError('bad-path', `${path}: ${problem}.`)
  if (statSync(localPath, { throwIfNoEntry: false })?.isFile() !== true) {
    throw new UsageError('no-file', `${localPath}: there is no such file.`)
  }
  return async (client) => {
    const file: ShownFile = await upload(client, localPath, path, options)
    return {
      outcome: 'yes',
      text: printable(`${file.node}/${file.path}`),
      ...(file.problem !== undefined && { warning: `Stored, but not fully searchable. ${file.problem}` }),
      document: { file },
    }
  }
}

function remove(fileName: string, consistency = ''): Work {
  const id = idOf(fileName)
  return async (client) => {
    await client.json(`/api/files/${id}?consistency=${consistency}`, { method: 'DELETE' })
    return { outcome: 'yes', text: `${fileName} is deleted`, document: { id } }
  }
}

const problems: Work = async (client) => {
  const files = await client.json<readonly FileProblem[]>('/api/problems')
  const lines = files.map(({ node, path, problem, hostPath }) =>
    printable(`${node}/${path}: ${problem}${hostPath === undefined ? '' : ` [${hostPath}]`}`),
  )
  return { outcome: 'yes', text: lines.join('\n') || 'No problems are recorded.', document: { files } }
}

const nodes: Work = async (client) => {
  const all = await client.json<readonly ListedNode[]>('/api/nodes')
  const lines = all.flatMap(({ name, url, role, status, files, bytes, reliability }) => [
    [name, url, role.padEnd(11), status.padEnd(8), `${files} files`, sizeInWords(bytes)].join('  '),
    `    ${reliabilityInWords(reliability)}`,
  ])
  const isCoordinated = all.some(({ isCoordinator }) => isCoordinator)
  return {
    outcome: 'yes',
    text: lines.join('\n'),
    ...(!isCoordinated && { warning: 'There is no coordinator, so file counts and reliability may be out of date.' }),
    document: { nodes: all },
  }
}

/** Prints the cluster's CA certificate, for browsers and other clients to trust. */
const authority: Work = async ({ keyFile }) => {
  const key = keyFile === undefined ? undefined : readKey(keyFile)
  if (key === undefined)
    throw new NotDone(
      'the cluster key was not found; run this command on the host and in the folder where you set up the cluster',
    )
  const certificate = (await authorityOf(key)).certificate.trim()
  return { outcome: 'yes', text: certificate, document: { certificate } }
}

function reliabilityInWords(reliability: ListedNode['reliability']): string {
  if (reliability === null) return 'not known to the coordinator yet'
  const { availability, failures, observedMs, ...means } = reliability
  const { meanTimeToFailureMs: toFailure, meanTimeToRepairMs: toRepair, meanTimeBetweenFailuresMs: between } = means
  if (toFailure === null || toRepair === null || between === null) return `no failure in ${duration(observedMs)}`
  const times = `MTTF ${duration(toFailure)}, MTTR ${duration(toRepair)}, MTBF ${duration(between)}`
  return `available ${(100 * availability).toFixed(2)} %, ${plural(failures, 'failure')}: ${times}`
}
