from millrace import function


@function
def fee(amount: int) -> int:
    return amount // 10
