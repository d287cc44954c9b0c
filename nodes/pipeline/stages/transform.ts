import type { Filter, Group, Join, Key, Row } from '../declaration/pipeline.ts'

type Table = ReadonlyMap<Key, Row>
const NO_TABLE: Table = new Map()

/** Applies a streaming stage to one batch of rows. */
export function transform(stage: Filter | Group | Join, rows: readonly Row[], table = NO_TABLE): readonly Row[] {
  if (stage.kind === 'join') return joined(stage, rows, table)
  if (stage.kind === 'group') return grouped(stage, rows)
  const passing = stage.where === undefined ? rows : rows.filter((row) => stage.where!(row))
  return stage.select === undefined ? passing : passing.map((row) => stage.select!(row))
}

export function joined(stage: Join, rows: readonly Row[], table: Table): readonly Row[] {
  return rows.map((row) => stage.join(row, table.get(stage.on(row))))
}

function grouped(stage: Group, rows: readonly Row[]): readonly Row[] {
  const groups = new Map<Key, Row>()
  for (const given of rows) {
    const row = stage.select === undefined ? given : stage.select(given)
    mergeInto(groups, stage.by(row), row, stage)
  }
  return [...groups.values()]
}

export function mergeInto(
  groups: Map<Key, Row>,
  key: Key,
  row: Row,
  stage: { merge(one: Row, other: Row): Row },
): void {
  const known = groups.get(key)
  groups.set(key, known === undefined ? row : stage.merge(known, row))
}
