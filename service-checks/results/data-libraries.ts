/** Recognises the library through which an application sends a statement. */
import type { DataLibrary } from './finding-cause.ts'

const FRAME_PATTERNS: Readonly<Record<DataLibrary, RegExp>> = {
  // Prisma copies its runtime into the project.
  prisma: /node_modules\/[@.]prisma\/|prisma.*\/runtime\/(?:client|library|wasm[\w-]*)\./,
  drizzle: /node_modules\/(?:\.pnpm\/)?drizzle-orm[/@]|\b(?:NodePg|PostgresJs|MySql2)PreparedQuery\./,
  // The source maps of TypeORM and Drizzle name files outside their packages.
  typeorm: /node_modules\/typeorm\/|\/driver\/[\w-]+\/\w+QueryRunner\.ts/,
  sequelize: /node_modules\/(?:sequelize|@sequelize\/core)\//,
  knex: /node_modules\/knex\//,
  mongoose: /node_modules\/mongoose\//,
}
const LIBRARIES = Object.keys(FRAME_PATTERNS) as DataLibrary[]

/** Returns the data library that appears in `frames`. `frames` are paths or lines of a stack trace. */
export function findDataLibrary(frames: readonly string[]): DataLibrary | undefined {
  const stack = frames.join('\n').replaceAll('\\', '/')
  return LIBRARIES.find((library) => FRAME_PATTERNS[library].test(stack))
}
