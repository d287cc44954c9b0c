import { existsSync, readdirSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { type Datasource, datasourceOf } from '../../nodejs/builtins/addons/prisma/datasource.ts'
import { readText } from '../../runtime/text/read-text.ts'
import { readPackage } from './package-file.ts'

/** What a project's Prisma files say about its database. */
export interface PrismaProject extends Datasource {
  /** The SQL files that `prisma migrate deploy` runs, in order. */
  readonly migrations: readonly string[]
}

const CONFIG_FILES = ['ts', 'js', 'mts', 'mjs', 'cts', 'cjs'].map((extension) => `prisma.config.${extension}`)
const USUAL_SCHEMAS = ['prisma/schema.prisma', 'schema.prisma', 'prisma/schema']

/** Looks in the places where Prisma does. Of `prisma.config.ts` it reads only literal values. */
export function readPrisma(root: string): PrismaProject | undefined {
  const configFile = CONFIG_FILES.map((name) => join(root, name)).find((path) => existsSync(path))
  const config = configFile === undefined ? '' : readText(configFile)
  const literalAfter = (key: RegExp): string | undefined =>
    new RegExp(`${key.source}\\s*['"\`]([^'"\`]+)`).exec(config)?.[1]
  const named = literalAfter(/\bschema:/) ?? readPackage(root)?.prisma?.schema
  const schema = [named ?? [], USUAL_SCHEMAS]
    .flat()
    .map((path) => resolve(root, path))
    .find((path) => existsSync(path))
  for (const file of schema === undefined ? [] : schemaFilesAt(schema)) {
    const datasource = datasourceOf(readText(file))
    if (datasource === undefined) continue
    const configured = literalAfter(/\bmigrations:\s*\{[^}]*?\bpath:/)
    // With several schema files, Prisma before 6.6 keeps the migrations beside their folder.
    const folders = configured
      ? [resolve(root, configured)]
      : [join(dirname(file), 'migrations'), join(dirname(schema!), 'migrations')]
    return {
      ...datasource,
      urlVariable: datasource.urlVariable ?? literalAfter(/\burl:\s*(?:env\(|process\.env\[)/),
      migrations: migrationsIn(folders.find((folder) => existsSync(folder))),
    }
  }
  return undefined
}

function schemaFilesAt(path: string): readonly string[] {
  if (!statSync(path).isDirectory()) return [path]
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' }).sort()
  return names.filter((name) => name.endsWith('.prisma')).map((name) => join(path, name))
}

function migrationsIn(folder: string | undefined): readonly string[] {
  const names = folder === undefined ? [] : readdirSync(folder).sort()
  return names.map((name) => join(folder!, name, 'migration.sql')).filter((path) => existsSync(path))
}
