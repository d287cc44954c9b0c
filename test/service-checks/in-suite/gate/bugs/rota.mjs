// The route only reorders a list. Two requests at once advance the rota by one turn, unless VARIANT is "fixed".
import { test } from 'node:test'
import { serve, sql, variant } from './kit.mjs'

const SCHEMA = `CREATE TABLE rotas (id int PRIMARY KEY, members jsonb);
  INSERT INTO rotas VALUES (1, '["ann", "bob", "eve"]')`

const call = await serve(SCHEMA, {
  'POST /turns': async () => {
    if (variant === 'fixed') {
      await sql('UPDATE rotas SET members = (members - 0) || (members -> 0)')
      return [204]
    }
    const [{ members }] = await sql('SELECT members FROM rotas')
    const [first, ...others] = members
    await sql('UPDATE rotas SET members = $1', JSON.stringify([...others, first]))
    return [204]
  },
})
test('passes the turn on', () => call('POST /turns', 204))
