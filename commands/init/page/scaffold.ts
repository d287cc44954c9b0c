/** The files, commands and advice of `petrel init --page`. */
import { existsSync } from 'node:fs'
import { relative } from 'node:path'
import { majorVersionOf, type PackageFile } from '../../service/package-file.ts'
import { packageManagerOf } from '../../service/package-manager.ts'
import type { Scaffold } from '../../service/scaffold.ts'
import { scenarioScaffold } from '../runner.ts'
import { type Application, applicationOf } from './application.ts'
import { Project } from './project.ts'
import { pageScenario } from './test-text.ts'

/** The oldest version with which pages are tested. */
const OLDEST_JSDOM = 26
/** The newest version with which pages are tested. */
const JSDOM_TO_INSTALL = 'jsdom@31'

export async function pageScaffold(root: string, manifest: PackageFile | undefined): Promise<Scaffold> {
  const project = new Project(root, manifest)
  const application = await applicationOf(project)
  const { tab, backend, build } = application
  const test = scenarioScaffold(root, manifest, pageScenario(tab, backend))
  const building = build && buildSteps(project, build)
  return {
    files: test.files,
    packages: [...test.packages, ...application.packages, JSDOM_TO_INSTALL],
    commands: [...(building === undefined ? [] : [building.command]), ...test.commands],
    obstacles: [...application.obstacles, ...(building?.obstacles ?? [])],
    notes: [...application.notes, ...(building?.notes ?? []), ...jsdomNotes(project), ...(test.notes ?? [])],
  }
}

function buildSteps(
  { root, manifest }: Project,
  build: NonNullable<Application['build']>,
): { readonly command: string; readonly obstacles: readonly string[]; readonly notes: readonly string[] } {
  const { name, exec } = packageManagerOf(root)
  const command = manifest.scripts?.['build'] === undefined ? `${exec} ${build.command}` : `${name} run build`
  const missing = `There is no ${relative(root, build.output)} yet. Build the application: ${command}`
  return {
    command,
    obstacles: existsSync(build.output) ? [] : [missing],
    notes: [
      'The test uses the last build. Its verdict is UNKNOWN if a source has changed since.',
      ...(existsSync(build.output)
        ? []
        : ['If your configuration computes its folder or its base path, check them in the test.']),
    ],
  }
}

function jsdomNotes({ root, manifest }: Project): readonly string[] {
  const major = majorVersionOf(root, manifest, 'jsdom') ?? OLDEST_JSDOM
  if (major >= OLDEST_JSDOM) return []
  const upgrade = `${packageManagerOf(root).add} ${JSDOM_TO_INSTALL}`
  return [`Pages need jsdom ${OLDEST_JSDOM} or later, and the project has version ${major}. Upgrade it: ${upgrade}`]
}
