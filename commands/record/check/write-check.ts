/** Writes the check for a recording's journeys, if the project has none. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { quoted } from '../../../reports/text/quoted.ts'
import { FieldRules } from '../../../service-checks/journeys/import/secrets/field-rules.ts'
import { detect, type Detected, NoEntryFile } from '../../service/detect.ts'
import type { Observed, ObservedSchema } from '../../service/observed.ts'
import { bringUp, type Trial } from '../../service/repair.ts'
import { factoriesOf, pathLiteral, servicesText } from '../../service/services-text.ts'
import { trialText } from '../../service/trial-text.ts'
import type { DumpedSchema } from '../../../service-checks/agent/recorder/protocol.ts'
import type { Captured } from '../captured.ts'
import type { RecordOptions } from '../record-options.ts'
import { CHECK_FILE, type CheckPlan, SCHEMA_HEADER, schemaFileOf } from './check-plan.ts'
import { observe } from './observe.ts'

type Say = (...lines: readonly string[]) => void

/** A shorter secret may be the name of a table or a column by coincidence. */
const MIN_SECRET_IN_SCHEMA = 12

export async function writeCheck(
  plan: CheckPlan,
  { streams, schemas }: Pick<Captured, 'streams' | 'schemas'>,
  options: RecordOptions,
  say: Say,
): Promise<void> {
  const { output, service } = options
  const { root, replaced, standIns, ...seen } = observe(streams.flat(), service, output, new FieldRules(options))
  for (const dump of schemas)
    if ('failure' in dump) say(`the schema of the tests' database could not be read: ${dump.failure}.`)
  const save = (): ObservedSchema[] => schemas.flatMap((dump) => saveSchema(dump, output, standIns, plan, say) ?? [])
  if (plan === 'update the schema') return void save()

  const given = service === undefined ? true : resolve(service)
  try {
    detect(root, given, { observed: { ...seen, schemas: [] } })
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    const reason =
      error instanceof NoEntryFile && service === undefined
        ? 'The file that starts the service is not known. Record again with --service FILE.'
        : error.message
    return say(`no check was written. ${reason}`)
  }
  say('starting the service in simulation, to write its check.')
  const observed: Observed = { ...seen, schemas: save() }
  const { detected, trial } = await bringUp(root, given, observed)
  const withStandIns = replaced.filter((name) => name in detected.env && !detected.wired.includes(name))
  if (withStandIns.length > 0)
    trial.notes.add(`These variables may be secret, and have stand-ins in "env": ${withStandIns.join(', ')}.`)
  const path = join(output, CHECK_FILE)
  writeFileSync(path, checkText(detected, trial, resolve(output)), { flag: 'wx' })
  say(...`wrote ${path}. ${trialText(trial).trimEnd()}`.split('\n'))
  const command = `node ${quoted(path)}`
  if (trial.obstacles.length === 0) return say(`to check the journeys, run: ${command}`)
  say(`once that is fixed, run ${command}. For new settings, delete that file and record again.`)
}

function saveSchema(
  dump: DumpedSchema,
  output: string,
  standIns: ReadonlyMap<string, string>,
  plan: CheckPlan,
  say: Say,
): ObservedSchema | undefined {
  if ('failure' in dump) return undefined
  const { kind, schema: searchPath } = dump
  let { text } = dump
  for (const [secret, standIn] of standIns)
    if (secret.length >= MIN_SECRET_IN_SCHEMA) text = text.replaceAll(secret, () => standIn)
  if (kind === 'mongodb') return { kind, commands: JSON.parse(text) as object[] }
  const file = resolve(output, schemaFileOf(kind))
  const earlier = existsSync(file) ? readFileSync(file, 'utf8') : undefined
  const mayWrite = earlier === undefined ? plan === 'write' : earlier.startsWith(SCHEMA_HEADER)
  if (mayWrite && earlier?.replaceAll('\r\n', '\n') !== `${SCHEMA_HEADER}\n${text}`) {
    writeFileSync(file, `${SCHEMA_HEADER}\n${text}`)
    say(`wrote ${relative('.', file)}, the schema of the tests' database.`)
  }
  return { kind, file, searchPath }
}

function checkText(detected: Detected, trial: Trial, folder: string): string {
  const readFile = (file: string): string =>
    `readFileSync(new URL(${pathLiteral(folder, file)}, import.meta.url), 'utf8')`
  const readsFiles = detected.servers.some(({ schemaFiles }) => schemaFiles.length > 0)
  return `// Written by petrel record, which never overwrites it. The options are in node_modules/petrel/docs/guides/journeys.md.
${readsFiles ? "import { readFileSync } from 'node:fs'\n" : ''}import { test } from 'node:test'
import { ${['checkJourneys', ...factoriesOf(detected)].join(', ')} } from 'petrel/testing'

${servicesText(detected, trial, folder, readFile)}

// The time budget is for a first look. A check that reaches it lists what it has left out, and does not pass.
test('the API stays consistent', () => checkJourneys({ services, journeys: '.', timeBudget: '10m' }))
`
}
