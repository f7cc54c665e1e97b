/** How far one step of long work has come, in any unit. The step ends when `done` reaches `of`. */
export interface Share {
  done: number;
  of: number;
}
