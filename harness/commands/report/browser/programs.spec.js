// Tests of the pages of real servers: the lost write of etcd, and the writes that a former primary of Redis discards.

import { expect, test } from "@playwright/test";
import { open, pixels, settled } from "./support.js";

const marks = (page, kind) => page.locator("#steps tbody tr", { has: page.locator(".kind", { hasText: kind }) });

test("the page of etcd opens on the write that the crash has lost", async ({ page }) => {
  const problems = await open(page, "etcd");
  const loss = page.locator(".timeline li", { hasText: "its sync was pending" });
  await expect(loss).toBeInViewport();
  await expect(loss).toContainText("it answered write 0 ← 2");
  expect(await pixels(page, "#diagram", "violation")).toBeGreaterThan(400);
  await page.locator("#to-incident").click();
  await expect(marks(page, "power loss").filter({ hasText: ".wal" })).toContainText(["its sync was pending"]);
  await expect(marks(page, "lost write")).toContainText(["write 0 ← 2"]);
  await expect(marks(page, "decided")).toHaveCount(1);
  expect(problems).toEqual([]);
});

test("the page of Redis marks its leaders and lost writes", async ({ page }) => {
  const problems = await open(page, "redis");
  await expect(page.locator("#lost")).toContainText("Acknowledged writes are lost");
  await expect(marks(page, "leader")).toContainText(["redis-1 becomes leader", "redis-2 becomes leader"]);
  await expect(marks(page, "lost write")).toContainText(["add 2", "add 3"]);
  expect(await pixels(page, "#incident-chart", "violation")).toBeGreaterThan(20);
  expect(problems).toEqual([]);
});

test("logs are filtered by host and text, stay text, and lead to their moment", async ({ page }) => {
  await open(page, "redis");
  await page.locator("#log-text").fill("MASTER <-> REPLICA sync: flushing");
  await expect(page.locator("#log-lines tr", { hasText: "redis-2" }).first()).toBeVisible();
  await page.locator("#log-host").selectOption({ label: "redis-1" });
  await expect(page.locator("#log-lines tr")).toHaveText([/42\.\d+ s.*redis-1.*MASTER <-> REPLICA sync: Flushing old data/]);
  await page.locator("#log-lines button").click();
  await settled(page);
  await expect(page.locator("#panel")).toContainText("Flushing old data");
});
