import { cpSync, existsSync, readdirSync, statSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { BUNDLED_LABS, labFolder, loadLab } from '../../runner/labs/load-lab.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print } from '../../runner/terminal/output.ts'

export async function listLabs(): Promise<number> {
  for (const name of BUNDLED_LABS) {
    const { title, stages } = await loadLab(name)
    print(`${name}: ${title}`)
    for (const stage of stages) print(`  ${stage.name.padEnd(16)} ${stage.points} points`)
    print('')
  }
  print('Start one with: petrel lab start kv')
  return ExitCode.pass
}

/** Copies a lab's skeleton. Existing files are kept, so running it twice loses no work. */
export async function startLab(name: string, destination: string | undefined): Promise<number> {
  const source = labFolder(name)
  const skeleton = join(source, 'skeleton')
  const folder = destination ?? `${basename(source)}-lab`
  if (!existsSync(skeleton))
    throw new UsageError('bad-lab', `There is no folder ${skeleton}. Put the handout and the starter code there.`)
  if (existsSync(folder) && !statSync(folder).isDirectory())
    throw new UsageError('not-a-folder', `${folder} is a file. Pass the name of a folder.`)
  for (const file of readdirSync(skeleton).sort()) {
    const target = join(folder, file)
    const exists = existsSync(target)
    if (!exists) cpSync(join(skeleton, file), target, { recursive: true })
    print(exists ? `kept   ${target} (already exists)` : `wrote  ${target}`)
  }
  const lab = BUNDLED_LABS.includes(name) ? name : `./${relative(folder, source)}`
  print(`\nRead the handout, then test your work:\n  cd ${quoted(folder)}\n  npx petrel lab test ${quoted(lab)}`)
  return ExitCode.pass
}
