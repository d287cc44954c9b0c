/** Turns a recording into journey files, and says what they hold. */
import { plural } from '../../reports/text/words.ts'
import { type Journey, LIMITS } from '../../service-checks/journeys/format/journey.ts'
import { routeNameOf } from '../../service-checks/journeys/format/routes.ts'
import { type Imported, journeysOf, type Recording } from '../../service-checks/journeys/import/journeys-of.ts'
import { unique } from '../../service-checks/search/data/lists.ts'
import { saveJourneys } from './journey-folder.ts'
import { committedSource, passwordHashers } from './project.ts'
import type { RecordOptions } from './record-options.ts'

/** Enough for the fields of a large application, without filling the terminal. */
const MAX_LISTED = 40

/** `isComplete`: the journeys that this recording no longer has can be removed. */
export async function saveRecording(
  recording: Recording,
  { output: folder, keep, mask }: RecordOptions,
  isComplete: boolean,
  say: (message: string) => void,
): Promise<void> {
  const project = process.cwd()
  const source = committedSource(project, folder)
  const imported = await journeysOf({ ...recording, keep, mask, source, hashers: passwordHashers(project) })
  const { journeys, overLimit } = imported
  const saved = saveJourneys(folder, recording.name, journeys, isComplete)
  const { written, unchanged, removed, kept, edited, rejected } = saved
  const requests = journeys.flatMap((journey) => journey.requests)
  const routes = unique(requests.map(routeNameOf))
  say(
    `recorded ${plural(requests.length, 'request')} to ${plural(routes.length, 'route')} in ${folder}: ${plural(written, 'journey')} written, ${unchanged} unchanged, ${removed} removed.`,
  )
  if (kept > 0)
    say(
      `kept ${plural(kept, 'earlier journey')} of this recording, because the command failed or was interrupted. Delete those that are outdated.`,
    )
  if (edited.length > 0)
    say(`kept ${listed(edited)}, which may have been edited since it was recorded. Delete what is outdated.`)
  if (overLimit > 0)
    say(`left out ${plural(overLimit, 'request')}: a journey has at most ${LIMITS.requestsPerJourney}.`)
  for (const reason of rejected) say(`left out a journey: ${reason}`)
  for (const message of secretMessages(imported)) say(message)
  const required = unique(journeys.flatMap(requiredSecrets))
  if (required.length > 0)
    say(`the journeys take these secrets from the service's env or the check's own: ${required.join(', ')}.`)
  if (journeys.some(({ fixtures }) => fixtures !== undefined))
    say("fixtures hold the test database's rows. Review the files before you commit them.")
}

function listed(names: readonly string[]): string {
  const more = names.length - MAX_LISTED
  return names.slice(0, MAX_LISTED).join(', ') + (more > 0 ? ` and ${more} more` : '')
}

function secretMessages(imported: Imported): string[] {
  const {
    journeys,
    namedFields,
    randomFields,
    keptVariables,
    unusedPatterns,
    unmaskable,
    unknownSignatures,
    hiddenTables,
    carriedFields,
  } = imported
  const about = (names: readonly string[], message: (list: string) => string): string[] =>
    names.length === 0 ? [] : [message(listed(names))]
  const maskedColumns = unique(journeys.flatMap((journey) => journey.maskedColumns ?? [])).sort()
  return [
    ...about(
      hiddenTables,
      (list) =>
        `row security may hide rows of ${list} from the fixtures. Pass --database with the URL of a role that has BYPASSRLS.`,
    ),
    ...about(
      unknownSignatures,
      (list) =>
        `could not tell how the header ${list} is computed. If the service refuses it in the check, set "signRequest" there.`,
    ),
    ...about(
      unusedPatterns,
      (list) => `no field, column or variable is called ${list}, so --keep or --mask did nothing for it.`,
    ),
    ...about(
      unmaskable,
      (list) => `could not mask ${list}, because the type of the column, such as an enum or a time, has no stand-ins.`,
    ),
    ...about(
      maskedColumns,
      (list) => `replaced values of ${list} with stand-ins. If they are test data, pass --keep FIELD.`,
    ),
    ...about(
      carriedFields,
      (list) =>
        `replaced the tokens in ${list}, which an earlier test had received. If the service refuses them in the check, pass --keep FIELD.`,
    ),
    ...about(namedFields, (list) => `kept the credentials in ${list} as test data. If one is real, pass --mask FIELD.`),
    ...about(
      randomFields,
      (list) => `kept the values that look random in ${list}. If one is a secret, pass --mask FIELD.`,
    ),
    ...about(
      keptVariables,
      (list) =>
        `the files hold the value of ${list}, which is too short or common to tell from other data. If it is a real secret, record again with a longer one.`,
    ),
  ]
}

/** A token that has a stand-in is sent as it is if its key is missing. */
function requiredSecrets({ secrets = {} }: Journey): string[] {
  const tokens = Object.values(secrets).filter(({ jwt }) => jwt !== undefined)
  const isOptional = (name: string): boolean => {
    const signed = tokens.filter(({ jwt }) => jwt!.key === name)
    return signed.length > 0 && signed.every(({ standIn }) => standIn !== undefined)
  }
  return Object.entries(secrets).flatMap(([name, { standIn, jwt, cookieSignature }]) =>
    (standIn ?? jwt ?? cookieSignature) === undefined && !isOptional(name) ? name : [],
  )
}
