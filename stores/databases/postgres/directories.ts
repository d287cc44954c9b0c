import fs from 'node:fs'
import { join } from 'node:path'

/** Where packages install PostgreSQL's programs, outside PATH. */
export function usualDirectories(): readonly string[] {
  return [...versionsIn('/usr/lib/postgresql', ''), ...versionsIn('/usr', 'pgsql-'), '/usr/local/pgsql/bin']
}

/** The newest first. */
function versionsIn(parent: string, prefix: string): readonly string[] {
  return (fs.existsSync(parent) ? fs.readdirSync(parent) : [])
    .filter((name) => name.startsWith(prefix))
    .sort((a, b) => Number(b.slice(prefix.length)) - Number(a.slice(prefix.length)))
    .map((name) => join(parent, name, 'bin'))
}
