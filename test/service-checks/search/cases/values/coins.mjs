// 200 coins each, with a chance of 50% and of 10%, and 200 dice.
const many = (draw) => Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`n${at}`, draw()]))
export default {
  schema: 'CREATE TABLE t (fair jsonb, rare jsonb, dice jsonb)',
  routes: ({ q }) => ({
    'POST /t': () =>
      q(
        'INSERT INTO t VALUES ($1,$2,$3)',
        many(() => Math.random() < 0.5),
        many(() => Math.random() < 0.1),
        many(() => Math.floor(3 * Math.random())),
      ),
  }),
  test: ({ post }) => ({ operations: { add: () => post('/t') } }),
}
