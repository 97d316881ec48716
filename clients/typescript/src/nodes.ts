// Less than the ten seconds after which the failure of a node must not affect requests.
const RECENT_MS = 5_000;

/**
 * Chooses the node for a call's first attempt. It avoids silent nodes, because a write that one
 * receives can keep an unknown outcome. Retries still go to every node in turn, and so discover
 * that a node has recovered.
 */
export class Nodes {
  preferred: number;
  private readonly silent = new Set<number>();
  private readonly respondedAt: number[] = [];

  constructor(private readonly count: number) {
    this.preferred = Math.floor(Math.random() * count);
  }

  /** Returns whether a node has not responded recently, and is not the only one. */
  mayBeFrozen(node: number): boolean {
    return this.count > 1 && performance.now() - (this.respondedAt[node] ?? -Infinity) > RECENT_MS;
  }

  responded(node: number): void {
    this.respondedAt[node] = performance.now();
    if (this.silent.delete(node)) this.preferred = node;
  }

  /** Records a failed attempt, and returns the node for its retry. */
  leave(node: number, isSilent: boolean): number {
    if (isSilent) this.silent.add(node);
    const next = (node + 1) % this.count;
    const following = Array.from({ length: this.count }, (_, step) => (next + step) % this.count);
    this.preferred = following.find((each) => !this.silent.has(each)) ?? next;
    return next;
  }
}

/** The nodes that one call has tried. The next round begins when it has tried all. */
export class Round {
  private readonly tried = new Set<number>();
  private hasTimedOut = false;

  constructor(private readonly count: number) {}

  /** Returns `node` and, after a timeout, all untried nodes: a whole zone may be silent. */
  candidates(node: number): number[] {
    const others = Array.from({ length: this.hasTimedOut ? this.count : 0 }, (_, each) => each);
    return [node, ...others.filter((each) => each !== node && !this.tried.has(each))];
  }

  failed(nodes: number[], isTimeout: boolean): void {
    this.hasTimedOut ||= isTimeout;
    for (const node of nodes) this.tried.add(node);
    if (this.tried.size === this.count) this.tried.clear();
  }
}
