/** The requests of `petrel client` for a replicated system: its own commands, and those that every Raft cluster has. */
import type { Answered, Ask, AskedOutcome } from '../../nodes/raft/messages/asking.ts'
import type { ClientCommand } from '../../nodes/replicated/definition.ts'
import type { Replication } from '../../nodes/replicated/replication.ts'
import { showFailure, showLeader, showStatus } from '../../nodes/replicated/shown.ts'
import { nearest } from '../../runner/terminal/suggest.ts'
import type { Tagged } from '../../sim/machine/machine.ts'
import type { Shown } from '../cluster/system/shown.ts'

/** A client command: how to build its message and how to interpret the reply. */
export interface ClientRequest<Answer = Shown> {
  readonly message: (id: number) => Tagged
  readonly read: (answer: Tagged) => Answer
}

interface Usage extends Pick<ClientCommand<unknown, unknown>, 'usage' | 'about'> {
  /** Returns an error message for invalid arguments. */
  readonly request: (words: readonly string[]) => ClientRequest | string
}

const OF_RAFT: readonly Usage[] = [
  { usage: 'leader', about: 'who leads', request: () => requestFor(null, showLeader) },
  { usage: 'transfer SERVER', about: 'transfer leadership to another server', request: ([to]) => transferRequest(to!) },
  { usage: 'status', about: 'show the status of each server', request: () => requestFor(null, showStatus) },
]

function usagesOf({ commands, check }: Replication): readonly Usage[] {
  const own = commands.map(({ usage, about, command, show }): Usage => {
    const request = (words: readonly string[]): ClientRequest | string => {
      const checked = check(command(...words))
      if ('refusal' in checked) return `${checked.refusal[0]!.toUpperCase()}${checked.refusal.slice(1)}.`
      return requestFor(checked.command, (result) =>
        result.outcome === 'ok' ? show(result.answer, checked.command) : showFailure(result),
      )
    }
    return { usage, about, request }
  })
  return [...own, ...OF_RAFT]
}

/** One line per command. */
export function helpOf(replication: Replication): readonly string[] {
  return usagesOf(replication).map(({ usage, about }) => `${usage.padEnd(16)} ${about}`)
}

/** Parses a command. Returns an error message if it is invalid. */
export function parseRequest(
  replication: Replication,
  [name = '', ...words]: readonly string[],
): ClientRequest | string {
  const usages = new Map(usagesOf(replication).map((one) => [one.usage.split(' ')[0]!, one]))
  const found = usages.get(name)
  if (found === undefined) {
    const names = [...new Set([...usages.keys(), 'add', 'remove', 'replace'])]
    const meant = nearest(name, names)
    const hint = meant === undefined ? '' : ` Did you mean ${meant}?`
    return `There is no command "${name}".${hint} Available: ${names.join(', ')}.`
  }
  const takes = found.usage.split(' ').length - 1
  return words.length === takes ? found.request(words) : `Write ${found.usage}: ${found.about}.`
}

function requestFor(command: Ask['command'], read: (result: AskedOutcome) => Shown): ClientRequest {
  return {
    message: (id) => ({ type: 'Ask', id, command }) satisfies Ask,
    read: (answer) => read((answer as Answered).result),
  }
}

function transferRequest(server: string): ClientRequest {
  return requestFor({ action: 'transfer leadership', server }, (result) =>
    result.outcome === 'ok'
      ? { outcome: 'yes', text: `${server} leads`, document: { leader: server } }
      : showFailure(result),
  )
}
