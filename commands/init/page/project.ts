/** What `petrel init --page` knows about a project. */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import { readText } from '../../../runtime/text/read-text.ts'
import type { PackageFile } from '../../service/package-file.ts'
import { readSettings } from './settings.ts'

/** Folders of packages, build output and tools. */
const SKIPPED_FOLDER = /^(?:\.|node_modules$)/
const SKIPPED_TOP_FOLDERS = new Set(['build', 'coverage', 'dist', 'out', 'public', 'simulation'])

export class Project {
  readonly root: string
  readonly manifest: PackageFile
  private listed: readonly string[] | undefined

  constructor(root: string, manifest: PackageFile = {}) {
    this.root = root
    this.manifest = manifest
  }

  /** The project's own files, sorted. Paths are relative and have forward slashes. */
  get files(): readonly string[] {
    return (this.listed ??= this.filesIn('').sort())
  }

  uses(name: string): boolean {
    return name in { ...this.manifest.dependencies, ...this.manifest.devDependencies }
  }

  read(path: string): string {
    return readText(join(this.root, path))
  }

  /** The text of a tool's configuration, such as `next.config`, whatever its extension. Empty if there is none. */
  readConfig(stem: string): string {
    const path = this.files.find((one) => one.replace(/\.[cm]?[jt]s$/, '') === stem)
    return path === undefined ? '' : this.read(path).replaceAll(/^\s*\/\/.*/gm, '')
  }

  /** The setting with a path such as `nitro.preset`, if the configuration has it as a literal. */
  readSetting(stem: string, path: string): string | undefined {
    return readSettings(this.readConfig(stem)).get(path)
  }

  /** The folder of the latest build that has these files. It is `expected`, or else one at the top of the project. */
  findOutput(expected: string, ...files: readonly string[]): string | undefined {
    const others = readdirSync(this.root, { withFileTypes: true }).filter((entry) => entry.isDirectory())
    const isBuilt = (folder: string): boolean => files.every((one) => existsSync(join(this.root, folder, one)))
    const folders = [expected, ...others.map(({ name }) => name)].filter(isBuilt)
    const builtAtMs = (folder: string): number => statSync(join(this.root, folder, files[0]!)).mtimeMs
    return folders.toSorted((a, b) => builtAtMs(b) - builtAtMs(a))[0]
  }

  /** Empty if the file does not exist. */
  readIfPresent(...path: readonly string[]): string {
    return existsSync(join(this.root, ...path)) ? this.read(join(...path)) : ''
  }

  /** The files below the first of these folders that has any, relative to it. */
  filesBelow(...folders: readonly string[]): readonly string[] {
    const folder = folders.find((one) => this.files.some((path) => path.startsWith(`${one}/`)))
    if (folder === undefined) return []
    return this.files.filter((path) => path.startsWith(`${folder}/`)).map((path) => posix.relative(folder, path))
  }

  private filesIn(folder: string): string[] {
    return readdirSync(join(this.root, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = posix.join(folder, entry.name)
      if (!entry.isDirectory()) return entry.isFile() ? [path] : []
      return SKIPPED_FOLDER.test(entry.name) || SKIPPED_TOP_FOLDERS.has(path) ? [] : this.filesIn(path)
    })
  }
}
