import type { Tagged } from '../../sim/machine/machine.ts'
import { raftKvClientTimes, type RaftParameters } from '../../nodes/deployments/raft-kv.ts'
import { dictionary, type DictionaryCommand } from '../../nodes/dictionary/dictionary.ts'
import { raftSessionPool } from '../../nodes/raft/clients/session-pool.ts'
import type { Answered, Ask, AskedOutcome, ServerStatus } from '../../nodes/raft/messages/asking.ts'
import { type ClusterChange, isClusterChange } from '../../nodes/raft/messages/cluster-change.ts'
import { nearest } from '../../runner/terminal/suggest.ts'
import { raftKvWeb } from './web.ts'
import { raftMembers } from '../replicated/members/requests.ts'
import type { ClientRequest, SystemClient } from '../replicated/system.ts'
import type { Shown } from '../cluster/system/shown.ts'

interface Usage {
  readonly words: string
  readonly about: string
  /** The number of arguments. */
  readonly takes: number
  readonly request: (words: readonly string[]) => ClientRequest
}

const USAGES: Readonly<Record<string, Usage>> = {
  get: {
    words: 'get KEY',
    about: 'the value of a key',
    takes: 1,
    request: ([key = '']) => dictionaryRequest({ action: 'get', key }),
  },
  set: {
    words: 'set KEY VALUE',
    about: 'write a value',
    takes: 2,
    request: ([key = '', value = '']) => dictionaryRequest({ action: 'set', key, value }),
  },
  add: {
    words: 'add KEY VALUE',
    about: 'write a value if the key does not exist',
    takes: 2,
    request: ([key = '', value = '']) => dictionaryRequest({ action: 'cas', key, expected: null, value }),
  },
  cas: {
    words: 'cas KEY OLD NEW',
    about: 'write NEW if the current value is OLD',
    takes: 3,
    request: ([key = '', expected = '', value = '']) => dictionaryRequest({ action: 'cas', key, expected, value }),
  },
  delete: {
    words: 'delete KEY',
    about: 'forget a key',
    takes: 1,
    request: ([key = '']) => dictionaryRequest({ action: 'delete', key }),
  },
  leader: { words: 'leader', about: 'who leads', takes: 0, request: () => requestFor(null, leader) },
  transfer: {
    words: 'transfer SERVER',
    about: 'transfer leadership to another server',
    takes: 1,
    request: ([server = '']) => transferRequest(server),
  },
  status: {
    words: 'status',
    about: 'show the status of each server',
    takes: 0,
    request: () => requestFor(null, status),
  },
}

/** The replicated dictionary's client: parses commands and formats their results. */
export const raftKvClient: SystemClient<RaftParameters> = {
  machine: ({ servers, parameters, timeoutMs }) =>
    raftSessionPool({
      servers,
      stateMachine: dictionary,
      ...raftKvClientTimes(parameters, timeoutMs),
      isEndless: true,
    }),
  help: Object.values(USAGES).map(({ words, about }) => `${words.padEnd(16)} ${about}`),
  parse: ([command = '', ...words]) => {
    const usage = Object.hasOwn(USAGES, command) ? USAGES[command] : undefined
    if (usage === undefined) {
      const names = [...Object.keys(USAGES), 'remove', 'replace']
      const meant = nearest(command, names)
      const hint = meant === undefined ? '' : ` Did you mean ${meant}?`
      return `There is no command "${command}".${hint} Available: ${names.join(', ')}.`
    }
    if (words.length !== usage.takes) return `Write ${usage.words}: ${usage.about}.`
    const refusal = usage.takes === 0 ? undefined : refusalOf(usage, words)
    return refusal ?? usage.request(words)
  },
  members: raftMembers,
  idOf: (message) => (message.type === 'Answered' ? (message as Answered).id : undefined),
  web: raftKvWeb,
}

/** Validates a command locally, to avoid sending one that every server would reject. */
function refusalOf(usage: Usage, words: readonly string[]): string | undefined {
  const { command } = usage.request(words).message(0) as Ask
  const refusal =
    command === null || isClusterChange(command) ? undefined : dictionary.refusal(command as DictionaryCommand)
  return refusal === undefined ? undefined : `${refusal[0]!.toUpperCase()}${refusal.slice(1)}.`
}

type Read = (result: AskedOutcome) => Shown

function requestFor(command: DictionaryCommand | ClusterChange | null, read: Read): ClientRequest {
  return {
    message: (id) => ({ type: 'Ask', id, command }) satisfies Ask,
    read: (answer: Tagged) => read((answer as Answered).result),
  }
}

function dictionaryRequest(command: DictionaryCommand): ClientRequest {
  return requestFor(command, (result) => {
    if (result.outcome !== 'ok') return notDone(result)
    const found = result.answer as string | null
    switch (command.action) {
      case 'get':
        return found === null
          ? { outcome: 'no', text: 'there is nothing', document: { value: null } }
          : { outcome: 'yes', text: found, document: { value: found } }
      case 'cas':
        return command.expected === found
          ? { outcome: 'yes', text: 'ok', document: { previous: found } }
          : { outcome: 'no', text: `no: ${describeValue(found)}`, document: { previous: found } }
      default:
        return { outcome: 'yes', text: 'ok', document: { previous: found } }
    }
  })
}

function transferRequest(server: string): ClientRequest {
  return requestFor({ action: 'transfer leadership', server }, (result) =>
    result.outcome === 'ok'
      ? { outcome: 'yes', text: `${server} leads`, document: { leader: server } }
      : notDone(result),
  )
}

function describeValue(found: string | null): string {
  return found === null ? 'there is nothing' : `the value is ${found}`
}

function notDone(result: AskedOutcome): Shown {
  if (result.outcome === 'failed') return { outcome: 'failed', text: `not done: ${result.reason}`, document: result }
  const reason = result.outcome === 'unknown' ? result.reason : 'another answer came'
  return {
    outcome: 'unknown',
    text: `${reason}: the request may have taken effect, or may still do so`,
    document: { reason },
  }
}

function serversOf(result: AskedOutcome): readonly ServerStatus[] {
  return result.outcome === 'status' ? result.servers : []
}

/** Shows the server with the highest term among those that claim to be the leader. */
function leader(result: AskedOutcome): Shown {
  const [latest] = serversOf(result)
    .filter(({ status: reported }) => reported?.role === 'leader')
    .sort((one, other) => other.status!.term - one.status!.term)
  return latest === undefined
    ? { outcome: 'no', text: 'nobody leads', document: { leader: null } }
    : {
        outcome: 'yes',
        text: `${latest.server} leads in term ${latest.status!.term}`,
        document: { leader: latest.server, term: latest.status!.term },
      }
}

function status(result: AskedOutcome): Shown {
  const servers = serversOf(result)
  const text = servers.map(({ server, status: reported }) =>
    reported === null
      ? `${server}  does not answer`
      : `${server}  ${reported.role.padEnd(13)}  term ${reported.term}  log ${reported.lastIndex}  committed ${reported.commitIndex}  applied ${reported.lastApplied}`,
  )
  const isServed = 2 * servers.filter(({ status: reported }) => reported !== null).length > servers.length
  return { outcome: isServed ? 'yes' : 'no', text: text.join('\n'), document: { servers } }
}
