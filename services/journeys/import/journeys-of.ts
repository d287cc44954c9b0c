import { type Journey, LIMITS } from '../format/journey.ts'
import { type Draft, draftOf, type Exchange } from './exchange.ts'
import { JourneyBuilder } from './journey-builder.ts'
import { type PasswordHasher, rehashPasswords } from './password-hashes.ts'
import { SecretTable, type Variables } from './secret-table.ts'

export interface Recording {
  readonly name: string
  /** The exchanges of each process, in order. */
  readonly streams: readonly (readonly Exchange[])[]
  /** The variables whose secret values must stay out of the journeys. */
  readonly environments: readonly Variables[]
  readonly hashers?: readonly PasswordHasher[]
}

export interface Imported {
  readonly journeys: readonly Journey[]
  /** The requests that did not fit into their journeys. */
  readonly overLimit: number
  /** The credentials that a response gave and that a journey holds as they are. */
  readonly keptCredentials: number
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
    overLimit: groups.flat().length - kept.flat().length,
  }
}
