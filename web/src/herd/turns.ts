// Lets so many go on at once, and the others in the order in which they came. Pure.

export class Turns {
  private readonly waiting: (() => void)[] = [];
  private free: number;

  constructor(free: number) {
    this.free = free;
  }

  async take<T>(task: () => Promise<T>): Promise<T> {
    if (this.free > 0) this.free -= 1;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = this.waiting.shift();
      if (next) next();
      else this.free += 1;
    }
  }
}
