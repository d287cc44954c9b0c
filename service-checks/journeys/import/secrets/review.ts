/** Lists what the journeys still hold that a person should look at. It has the names of fields, never their values. */
import type { Variables } from '../../../../sim/process/secret-variables.ts'
import { unique } from '../../../search/data/lists.ts'
import type { Journey } from '../../format/journey.ts'
import { type Leaf, leavesOf, mapMessage } from '../../format/leaves.ts'
import { type CellPlace, cellsOf, distinctRows } from '../rows.ts'
import { credentialsAt, NAMED_HASH } from './credentials.ts'
import { fieldOf, type FieldRules } from './field-rules.ts'
import type { FoundSecrets } from './find-secrets.ts'
import { IS_UUID, opaqueWordsOf } from './opaque.ts'
import { wordsIn } from './secret-table.ts'
import { variableSecretsOf } from './variables.ts'

export interface Review {
  /** The fields whose values were kept, although they are named as credentials. */
  readonly namedFields: readonly string[]
  /** The other fields with values that look random. */
  readonly randomFields: readonly string[]
  /** The secret variables whose values are so short or common that a journey still holds them. */
  readonly keptVariables: readonly string[]
}

const ID_NAME = /(?:^|[_-])(?:[iI]ds?|IDs?|uuid|pk)$|[a-z](?:Ids?|IDs?|Uuid)$/
const REFERENCE = /\{\{.*?\}\}/g

function isRandom(text: string, { name, keys, columnType }: CellPlace, isOwn: (word: string) => boolean): boolean {
  const isExplained = ID_NAME.test(name) || keys.at(-1) === '$oid' || columnType === 'other' || NAMED_HASH.test(text)
  return !isExplained && !isOwn(text) && opaqueWordsOf(text).some((word) => !IS_UUID.test(word) && !isOwn(word))
}

export function reviewOf(
  journeys: readonly Journey[],
  found: FoundSecrets,
  environments: readonly Variables[],
  rules: FieldRules,
): Review {
  const own = new Set([...found.newHashes.values(), ...[...found.secrets.values()].map(({ standIn }) => standIn)])
  let variables = variableSecretsOf(environments, rules)
  const [namedFields, randomFields, keptVariables] = [new Set<string>(), new Set<string>(), new Set<string>()]
  const lookForVariables = (text: string): void => {
    const has = (value: string): boolean =>
      text.includes(value) && (/[^a-z\d]/i.test(value) || wordsIn(text).some(({ word }) => word === value))
    for (const { variable } of variables.filter(({ value }) => has(value))) {
      keptVariables.add(variable)
      variables = variables.filter((other) => other.variable !== variable)
    }
  }
  const look = ([leaf, place]: readonly [Leaf, CellPlace]): void => {
    const text = String(leaf).replaceAll(REFERENCE, ' ').trim()
    lookForVariables([text, ...place.keys.slice(place.part === 'row' ? 2 : 0)].join(' '))
    if (typeof leaf === 'number' || rules.at(place) !== undefined) return
    const field = fieldOf(place).replaceAll(REFERENCE, '*')
    if (credentialsAt(text, place).some(({ value }) => !own.has(value))) namedFields.add(field)
    else if (isRandom(text, place, (word) => own.has(word))) randomFields.add(field)
  }
  for (const row of distinctRows(journeys.map(({ fixtures }) => fixtures))) cellsOf(row).forEach(look)
  for (const request of journeys.flatMap(({ requests }) => requests)) {
    leavesOf((map) => mapMessage({ ...request, signature: undefined }, map)).forEach(look)
    for (const { filename = '' } of request.multipart ?? []) lookForVariables(filename)
  }
  return {
    namedFields: [...namedFields].sort(),
    randomFields: [...randomFields].filter((field) => !namedFields.has(field)).sort(),
    keptVariables: unique(keptVariables),
  }
}
