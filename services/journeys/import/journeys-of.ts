import { isSecretVariable, secretValues } from '../../../sim/process/secret-variables.ts'
import { unique } from '../../operations/data/lists.ts'
import { type Fixtures, type Journey, LIMITS } from '../format/journey.ts'
import { leavesOf, mapFixtures, mapMessage } from '../format/leaves.ts'
import { mayBeCredential } from './credentials.ts'
import { type Draft, draftOf, type Exchange } from './exchange.ts'
import { JourneyBuilder } from './journey-builder.ts'
import { type PasswordHasher, rehashPasswords } from './password-hashes.ts'
import { positionsOfWord, SecretTable, type Variables } from './secret-table.ts'

export interface Recording {
  readonly name: string
  /** The exchanges of each process, in order. */
  readonly streams: readonly (readonly Exchange[])[]
  /** The variables whose secret values must stay out of the journeys. */
  readonly environments: readonly Variables[]
  /** What each database held before the command first used it. Default: the first fixture of each stream. */
  readonly initialRows?: readonly Fixtures[] | undefined
  readonly hashers?: readonly PasswordHasher[]
}

export interface Imported {
  readonly journeys: readonly Journey[]
  /** The requests that did not fit into their journeys. */
  readonly overLimit: number
  /** The credentials that a response gave and that a journey holds as they are. */
  readonly keptCredentials: number
  /** The secret variables whose values are so short or common that a journey still holds them. */
  readonly keptVariables: readonly string[]
}

/** A new journey begins wherever something other than a request has changed the database. */
export async function journeysOf({ name, streams, environments, hashers = [] }: Recording): Promise<Imported> {
  const groups: Draft[][] = []
  for (const stream of streams)
    for (const [index, exchange] of stream.entries()) {
      if (index === 0 || exchange.fixtures !== undefined) groups.push([])
      groups.at(-1)!.push(await draftOf(exchange))
    }
  groups.sort(([a], [b]) => a!.startedMs - b!.startedMs)
  const table = new SecretTable(
    environments,
    groups.flat().sort((a, b) => a.startedMs - b.startedMs),
  )
  const kept = groups.map((drafts) => drafts.slice(0, LIMITS.requestsPerJourney))
  await rehashPasswords(table, kept, hashers)
  const journeys = kept.map((drafts) => new JourneyBuilder(table, drafts).build(name))
  const text = JSON.stringify(journeys)
  return {
    journeys,
    keptCredentials: [...table.issued].filter((value) => text.includes(JSON.stringify(value).slice(1, -1))).length,
    keptVariables: variablesIn(journeys, environments),
    overLimit: groups.flat().length - kept.flat().length,
  }
}

function variablesIn(journeys: readonly Journey[], environments: readonly Variables[]): string[] {
  const leaves = journeys.flatMap(({ fixtures = {}, requests }) => [
    ...leavesOf((map) => mapFixtures(fixtures, map)),
    ...requests.flatMap((request) => leavesOf((map) => mapMessage(request, map))),
  ])
  const fileNames = journeys
    .flatMap(({ requests }) => requests.flatMap(({ multipart = [] }) => multipart))
    .map(({ filename }) => filename)
  const text = [...unique(leaves.flatMap(([leaf, { keys }]) => [leaf, ...keys])), ...fileNames]
    .join('\n')
    .replaceAll(/\{\{.*?\}\}/g, ' ')
  const secrets = environments.flatMap((variables) => [
    ...secretValues(variables),
    ...Object.entries(variables).flatMap(([name, value = '']) =>
      isSecretVariable(name) ? [[value, name] as const] : [],
    ),
  ])
  const kept = secrets.filter(([value]) => mayBeCredential(value) && positionsOfWord(value, text).length > 0)
  return unique(kept.map(([, name]) => name))
}
